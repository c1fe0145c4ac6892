using Microsoft.Extensions.Logging;

namespace MiniKube.Node.Simulator.Running;

internal static partial class SimulatorLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "Simulating {Count} nodes of the pool {Pool}")]
    public static partial void Simulating(this ILogger log, int count, string pool);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} is dead")]
    public static partial void Died(this ILogger log, string node);

    [LoggerMessage(Level = LogLevel.Information, Message = "Node {Node} is alive again")]
    public static partial void Revived(this ILogger log, string node);
}
