namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>The systemd of a machine.</summary>
/// <param name="Units">The folder of the unit files.</param>
/// <param name="Records">The folder in which <c>supervise.sh</c> records starts and failures. It does not survive a reboot.</param>
/// <param name="Program">The path or name of systemctl.</param>
internal sealed record SystemdHost(string Units = "/etc/systemd/system", string Records = "/run/mk-units", string Program = "systemctl")
{
    /// <summary>Exists if the kernel and <c>/run</c> have been prepared since the boot.</summary>
    public string PreparedFile => Path.Combine(Records, "prepared");

    public Task<ToolResult> TryAsync(string[] arguments, CancellationToken cancellationToken) =>
        Tool.RunAsync(Program, arguments, cancellationToken: cancellationToken);

    /// <exception cref="ClusterException">systemctl has failed.</exception>
    public async Task RunAsync(string[] arguments, CancellationToken cancellationToken) =>
        (await TryAsync(arguments, cancellationToken).ConfigureAwait(false)).Require();
}
