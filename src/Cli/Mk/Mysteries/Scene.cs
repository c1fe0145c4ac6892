using MiniKube.Cli.Mk.Drills;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>The cluster as one command of a mystery uses it. This part has the processes and files.</summary>
internal sealed partial class Scene(LocalCluster cluster, KubeClient client, Cast cast, TimeProvider time,
    CancellationToken cancellationToken)
{
    public LocalCluster Cluster => cluster;

    public KubeClient Client => client;

    public Cast Cast => cast;

    public TimeProvider Time => time;

    public CancellationToken CancellationToken => cancellationToken;

    /// <summary>Waits for a step of the start. The error does not name the step, which would give the mystery away.</summary>
    public Task UntilAsync(Func<Task<bool>> holds) => Polling.RequireAsync(
        async () => await holds() ? null : "the mystery did not reach its symptom", time, cancellationToken);

    public Task<ToolResult> MkAsync(string command) => ClusterCommand.RunAsync(cluster, command, time);

    public IEnumerable<ClusterProcess> Processes(params ProcessKind[] kinds) =>
        kinds.SelectMany(kind => cluster.Processes.Where(p => p.Spec.Kind == kind));

    /// <summary>Checks that all processes of these kinds run, and not only enough of them to hide the symptom.</summary>
    public async Task<string?> CheckProcessesAsync(params ProcessKind[] kinds) => Reasons.Unless(
        (await cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, cancellationToken)).All(p => !kinds.Contains(p.Process.Kind) || p.IsHealthy),
        Reasons.Cause);

    /// <summary>Keeps a private text on disk until the mystery has ended, such as the content of a file that is about to change.</summary>
    public void Keep(string name, string text) => PemFiles.WritePrivate(KeptFile(name), text);

    public string? Kept(string name) => File.Exists(KeptFile(name)) ? File.ReadAllText(KeptFile(name)) : null;

    public void Forget(string name) => File.Delete(KeptFile(name));

    private string KeptFile(string name) => Path.Combine(MysteryState.Folder(cluster.Paths), name + ".kept");
}
