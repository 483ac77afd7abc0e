@echo off
rem Starts the Balsa server; see balsa --help.
setlocal DisableDelayedExpansion
set BALSA_COMMAND_LINE=%*
rem The collector is set up as in the script "balsa", unless the user has set JVM options for memory or collection.
set "BALSA_COLLECTOR=-XX:+UseG1GC -Xms32m -XX:NewSize=16m -XX:MaxNewSize=64m -XX:MinHeapFreeRatio=30 -XX:MaxHeapFreeRatio=50 -XX:MaxGCPauseMillis=40 -XX:G1HeapRegionSize=4m -XX:+ExplicitGCInvokesConcurrent -Dbalsa.gc.interval.seconds=120"
set | "%SystemRoot%\System32\findstr.exe" /r "^[A-Z_]*JAVA_[A-Z_]*OPT[IONS]*=.*-X[mX] ^[A-Z_]*JAVA_[A-Z_]*OPT[IONS]*=.*@" >nul && set "BALSA_COLLECTOR="
call "%~dp0launch.cmd" dev.balsa.server.ServerMain ..\target\launch
exit /b %ERRORLEVEL%
