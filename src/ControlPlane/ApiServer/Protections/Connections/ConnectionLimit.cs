using System.Globalization;
using MiniKube.Machinery.Limits;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.ApiServer.Protections.Connections;

/// <summary>Limits the connections of all clients together, because no credentials are needed to keep a connection open. Each node of a
/// cluster has at least two, and the server needs further files for the store, kubelets and webhooks.</summary>
internal static class ConnectionLimit
{
    public static readonly Limit Connections = new("api-connections", For(OpenFiles()), "connections")
    {
        Amount = "three quarters of the limit of open files, but at least 5,000 and at most 30,000 connections",
        Rule = "The connections of all clients together. Beyond this, connections of the address that has the most are closed.",
        InKubernetes = "Only the number of open files limits them.",
    };

    /// <summary>The minimum is more than the load balancer of <c>mk up</c> passes on, whose clients all have its address.</summary>
    internal static long For(long openFiles) => Math.Clamp(openFiles / 4 * 3, 5000, 30_000);

    /// <summary>0 on a system that does not report it in this file.</summary>
    private static long OpenFiles()
    {
        const string Path = "/proc/self/limits", Name = "Max open files";
        if (!Platform.UsesLinuxCalls || !File.Exists(Path))
            return 0;
        string? line = File.ReadLines(Path).FirstOrDefault(l => l.StartsWith(Name, StringComparison.Ordinal));
        return long.TryParse(line?[Name.Length..].TrimStart().Split(' ')[0], CultureInfo.InvariantCulture, out long files) ? files : 0;
    }
}
