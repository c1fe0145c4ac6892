namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>Creates standard objects after the server has started, and keeps them in place. Idempotent, since every server runs it;
/// run again after a pause if it throws. <c>/readyz</c> reports its first run as <c>poststarthook/&lt;name&gt;</c>.</summary>
public interface IStartupTask
{
    string Name { get; }

    /// <summary>How often the task is repeated; null if it runs only at startup. A repeated task must not write while all is well.
    /// The default restores the namespace of the nodes' Leases before the nodes count as unreachable.</summary>
    TimeSpan? Interval => TimeSpan.FromSeconds(10);

    Task RunAsync(CancellationToken cancellationToken);
}
