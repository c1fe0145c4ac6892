using Microsoft.Extensions.Logging;

namespace MiniKube.Machinery.Hosting;

internal static partial class HostingLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "{component} {version} started, pid {pid}")]
    public static partial void Started(ILogger log, string component, string version, int pid);

    [LoggerMessage(Level = LogLevel.Information, Message = "{component} got {signal}, ending")]
    public static partial void Signalled(ILogger log, string component, string signal);

    [LoggerMessage(Level = LogLevel.Information, Message = "{component} ended")]
    public static partial void Ended(ILogger log, string component);

    [LoggerMessage(Message = "{component} cannot go on")]
    public static partial void Failing(ILogger log, LogLevel level, Exception error, string component);

    [LoggerMessage(Level = LogLevel.Critical, Message = "{component} failed: {reason}")]
    public static partial void Failed(ILogger log, string component, string reason);

    [LoggerMessage(Level = LogLevel.Error, Message = "{component}: a background task failed and its exception was never observed")]
    public static partial void Unobserved(ILogger log, Exception error, string component);

    [LoggerMessage(Level = LogLevel.Information, Message = "{path} changed and was read again")]
    public static partial void FileReloaded(ILogger log, string path);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{path} changed but cannot be used, the old content stays: {reason}")]
    public static partial void FileNotReloaded(ILogger log, string path, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "cannot write --trace-file {path}, so steps are dropped: {reason}")]
    public static partial void TraceNotWritten(ILogger log, string path, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{warning}")]
    public static partial void FlagWarning(ILogger log, string warning);

    [LoggerMessage(Level = LogLevel.Information, Message = "Serving health and metrics on {address}")]
    public static partial void Serving(ILogger log, string address);
}
