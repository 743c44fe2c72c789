// Swift's Glibc does not declare this function of <wchar.h>.
int wcwidth(__WCHAR_TYPE__ character);
