using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Integration.Tests.Parts;

/// <summary>Debian's etcdctl. By default it gives up after five seconds, which a busy machine may need for one password, so it gets a minute
/// unless the arguments say otherwise.</summary>
public static class Etcdctl
{
    private static readonly string[] Patience = ["--command-timeout=1m", "--dial-timeout=1m"];
    private static readonly (string, string)[] Environment = [("ETCDCTL_API", "3")];

    public static async Task<ToolResult> RunAsync(IEnumerable<string> arguments, string? input = null)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5)); // lock and elect have no timeout
        return await Tool.RunAsync("etcdctl", [.. Patience, .. arguments], input, Environment, limit.Token);
    }

    /// <summary>For commands that run until they are stopped.</summary>
    public static ChildProcess Start(IEnumerable<string> arguments) => ChildProcess.Start("etcdctl", [.. Patience, .. arguments], Environment);
}
