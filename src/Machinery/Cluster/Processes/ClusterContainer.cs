using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>A container of <c>docker compose</c>. Its main program, <c>deploy/compose/serve</c>, records itself like a process of the
/// cluster, and runs <c>mk start</c> on request. Everything else is done from the container of the console, which sees all processes.
/// </summary>
/// <param name="paths">The state folder of the cluster.</param>
internal sealed class ClusterContainer(string name, ClusterPaths paths, TimeProvider time)
{
    /// <summary>The network device of every container.</summary>
    public const string Device = "eth0";

    private static readonly TimeSpan ReplyLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private readonly ProcessFinder _finder = new();

    public string Name => name;

    /// <summary>The state folder that the container uses.</summary>
    public ClusterPaths Paths { get; } = paths.Of(name);

    /// <summary>The pid of its main program; null if it is not running.</summary>
    public int? Pid => _finder.Find(Record)?.Pid;

    /// <summary>Whether this program runs in it.</summary>
    public bool IsHere => Record is { } record && record.PidNamespace == ProcessFinder.OwnNamespace;

    /// <summary>What to say if it is not running.</summary>
    public string NotRunning => $"the container {name} is not running; start it with `docker compose start {name}`";

    private ProcessRecord? Record => Load(Path.Combine(Paths.Run, name + ".container"));

    /// <summary>A record in the container's folder. A node writes its own records, so one that names a process of the console or of the
    /// machine is ignored.</summary>
    public ProcessRecord? Load(string file) => ProcessRecord.Load(file) is { } record
        && (Paths == paths || (record.PidNamespace ?? ProcessFinder.OwnNamespace) != ProcessFinder.OwnNamespace) ? record : null;

    /// <summary>A stolen node can make writes to its volume fail, which must not affect the rest of the cluster.</summary>
    public static bool IsVolumeError(Exception error) => error is IOException or UnauthorizedAccessException;

    /// <exception cref="ClusterException">It is not running.</exception>
    public int RequirePid() => Pid ?? throw new ClusterException(NotRunning);

    /// <summary>Has the container run <c>mk start</c>, and waits for the end of that.</summary>
    /// <exception cref="ClusterException">The container does not respond, or the command failed.</exception>
    public async Task StartAsync(string process, CancellationToken cancellationToken)
    {
        RequirePid();
        var reply = Path.Combine(Paths.Run, $"{Guid.NewGuid():N}.reply");
        // Opening a named pipe never blocks if it is also opened for reading.
        await using (var requests = new StreamWriter(new FileStream(Path.Combine(Paths.Run, name + ".requests"), FileMode.Open,
            FileAccess.ReadWrite, FileShare.ReadWrite)))
            await requests.WriteLineAsync($"{process} {Path.GetFileName(reply)}", CancellationToken.None).ConfigureAwait(false);
        for (var begin = time.GetTimestamp(); !File.Exists(reply);)
        {
            RequirePid();
            if (time.GetElapsedTime(begin) > ReplyLimit) throw new ClusterException($"the container {name} does not respond");
            await Task.Delay(PollInterval, time, cancellationToken).ConfigureAwait(false);
        }

        var error = RegularFiles.ReadEnd(reply) ?? $"the reply of the container {name} is not a regular file";
        File.Delete(reply);
        if (error.Length > 0) throw new ClusterException(error.Replace("error: ", "", StringComparison.Ordinal).Trim());
    }
}
