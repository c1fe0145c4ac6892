using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>The environment of each group of processes. <see cref="DotnetSettings"/> explains the values.</summary>
public static class RuntimeSettings
{
    public static IReadOnlyDictionary<string, string> Server => DotnetSettings.Server;

    public static IReadOnlyDictionary<string, string> Scheduler => DotnetSettings.Controller;

    public static IReadOnlyDictionary<string, string> ControllerManager => DotnetSettings.Controller;

    public static IReadOnlyDictionary<string, string> Agent => DotnetSettings.Agent;
}
