"""`muster run` around real programs."""
