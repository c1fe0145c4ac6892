using System.Text;
using System.Threading.Channels;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Volumes.Protections;

/// <summary>Limits how much of the node's mount table is taken by subPaths. The table is read for every container start and lists their
/// current paths, so a pod can make it arbitrarily large by moving a mounted folder into a deep one. Reading it then blocks all mounts,
/// so the paths are measured through file descriptors, for which the kernel stops at 4 KiB. Thread-safe.</summary>
public sealed class SubPathMonitor(KubeletPaths paths, TimeProvider time, ILogger log) : ISubPathMounter
{
    public static readonly Limit Paths = new("subpath-bytes", 1024 * 1024, "bytes")
    {
        IsForTenants = true,
        Rule = "The subPaths of a namespace's starting containers on a node, as paths of at most 4 KiB each, which is about 2,000 "
            + "subPaths. Half of what other namespaces use counts, but 8 KiB are always accepted. Further containers wait. If a subPath "
            + "is moved into a much deeper folder during a start, these starts fail, and the namespace cannot use subPaths on the node "
            + "for 5 minutes.",
        InKubernetes = "No limit.",
    };

    private const int Guaranteed = 8 * 1024;

    /// <summary>Extra bytes reserved for each path, to allow renames and to limit the number of open file descriptors.</summary>
    private const int Margin = 384;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Suspension = TimeSpan.FromMinutes(5);

    private readonly Lock _gate = new();
    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(1);
    private readonly List<Source> _sources = [];
    private readonly SharedBudget<string> _budget =
        new(Paths, (held, total, amount, max) => held + amount <= Guaranteed || Share.HalfOfOthers(held, total, amount, max));
    private readonly List<(string Namespace, long Since)> _suspended = [];

    /// <summary>If false, no path is measured.</summary>
    public bool MultiTenant { get; init; } = true;

    public Task<SubPathMounts> BeginAsync(Pod pod, Container container, CancellationToken cancellationToken) =>
        Task.FromResult(Begin(pod, container.Name));

    public SubPathMounts Begin(Pod pod, string container, IDisposable? turn = null) =>
        new(this, pod.Namespace, paths.SubPaths(pod.Uid, container), container, log) { Turn = turn };

    /// <summary>Unmounts subPaths left over from before the kubelet restarted. Must be called before any container starts.</summary>
    public void DetachLeftovers()
    {
        if (!Directory.Exists(paths.Pods)) return;
        var pods = Directory.GetDirectories(paths.Pods).Select(pod => Path.Combine(pod, KubeletPaths.SubPathsFolder));
        foreach (var folder in pods.Where(Directory.Exists).SelectMany(Directory.GetDirectories)) Posix.Unmount(folder);
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await _due.Reader.ReadAsync(cancellationToken))
        {
            await Task.Delay(Period, time, cancellationToken);
            Check();
        }
    }

    /// <summary>If a path has outgrown its reservation, unmounts all subPaths of its namespace, and refuses new ones for a while.
    /// Otherwise a tenant could repeat the move with every start.</summary>
    /// <param name="onlyFolder">The container whose paths are measured; null for all.</param>
    public void Check(string? onlyFolder = null)
    {
        bool HasGrown(Source s) => (onlyFolder is null || s.Folder == onlyFolder) && LengthOf(s.Inode) > s.Reserved;
        lock (_gate)
        {
            while (_sources.Find(HasGrown) is { Namespace: var ns } moved)
            {
                foreach (var folder in _sources.Where(s => s.Namespace == ns).Select(s => s.Folder).Distinct()) Posix.Unmount(folder);
                Release(s => s.Namespace == ns);
                _suspended.Add((ns, time.GetTimestamp()));
                log.CleanedUp("subPath mounts whose paths are too long", moved.Folder);
            }
            if (_sources.Count > 0) _due.Writer.TryWrite(true);
        }
    }

    /// <param name="inode">Must stay open until <see cref="Forget"/> has been called for the folder.</param>
    /// <exception cref="ContainerConfigException">It must not be mounted.</exception>
    internal void Watch(string ns, string folder, Inode inode)
    {
        if (!MultiTenant) return;
        lock (_gate)
        {
            _suspended.RemoveAll(s => time.GetElapsedTime(s.Since) >= Suspension);
            if (_suspended.Exists(s => s.Namespace == ns))
                throw new ContainerConfigException(Paths.Refuse(
                    "the namespace cannot use subPaths on this node for a few minutes, because one was moved into a deep folder"));
            var source = new Source(ns, folder, inode, LengthOf(inode) + Margin);
            if (!_budget.TryAdd(ns, source.Reserved))
                throw new ContainerConfigException(
                    Paths.Explain("the namespace's starting containers have too many subPaths, or they are too long"));
            _sources.Add(source);
            _due.Writer.TryWrite(true);
        }
    }

    internal void Forget(string folder)
    {
        Check(folder);
        lock (_gate) Release(s => s.Folder == folder);
    }

    private void Release(Predicate<Source> includes)
    {
        foreach (var source in _sources.FindAll(includes)) _budget.Add(source.Namespace, -source.Reserved);
        _sources.RemoveAll(includes);
    }

    /// <summary>The size in the mount table, where an escaped character takes four bytes. LinkTarget is null above 4 KiB.</summary>
    private static long LengthOf(Inode inode) => new FileInfo(inode.Path).LinkTarget is { } path
        ? Encoding.UTF8.GetByteCount(path) + (3 * path.Count(c => c is ' ' or '\t' or '\n' or '\\'))
        : int.MaxValue;

    private sealed record Source(string Namespace, string Folder, Inode Inode, long Reserved);
}
