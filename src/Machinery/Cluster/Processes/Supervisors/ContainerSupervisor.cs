namespace MiniKube.Machinery.Cluster.Processes.Supervisors;

/// <summary>Runs a process under a shell in its container, which already has the namespaces of its node. From outside, the container is
/// asked to do that.</summary>
internal sealed class ContainerSupervisor(ClusterProcess process, ClusterContainer container, ClusterPaths paths, TimeProvider time)
    : ISupervisor
{
    private readonly ShellSupervisor _shell = new(process, paths, time) { EnterNode = [], PidNamespace = ProcessFinder.OwnNamespace };

    public bool DelegatesStart => !container.IsHere;

    public ProcessRecord? ReadRecord() => container.Load(process.RecordFile);

    public Task StartAsync(CancellationToken cancellationToken) =>
        DelegatesStart ? container.StartAsync(process.Name, cancellationToken) : _shell.StartAsync(cancellationToken);

    public Task RestartAsync(ProcessRecord failed, CancellationToken cancellationToken) => _shell.RestartAsync(failed, cancellationToken);

    public Task<bool> StopAsync(TimeSpan grace, Signal signal, CancellationToken cancellationToken) =>
        process.EndWithoutRestartAsync(grace, signal, cancellationToken);
}
