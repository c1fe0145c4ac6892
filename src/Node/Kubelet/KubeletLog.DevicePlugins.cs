namespace MiniKube.Node.Kubelet;

internal static partial class KubeletLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "device plugin {Resource} has registered")]
    public static partial void DevicePluginRegistered(this ILogger log, string resource);

    [LoggerMessage(Level = LogLevel.Warning, Message = "device plugin {Resource}: {Problem}")]
    public static partial void DevicePluginFailed(this ILogger log, string resource, string problem);

    [LoggerMessage(Level = LogLevel.Warning, Message = "cannot listen at {Socket}: {Problem}")]
    public static partial void SocketFailed(this ILogger log, string socket, string problem);
}
