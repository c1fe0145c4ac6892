using Microsoft.Extensions.Logging;

namespace MiniKube.Testing.Host.Logging;

/// <summary>The messages of the host itself.</summary>
internal static partial class HostLog
{
    [LoggerMessage(Level = LogLevel.Error, Message = "The cluster has stopped, because a component failed: {Reason}")]
    public static partial void ComponentFailed(ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The stand-in for cert-manager will try again: {Reason}")]
    public static partial void CertificatesFailed(ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A component did not stop cleanly: {Reason}")]
    public static partial void UncleanStop(ILogger log, string reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Services keep the addresses of the removed pool until the next start: {Reason}")]
    public static partial void AddressesNotReleased(ILogger log, string reason);
}
