using System.Net;
using MiniKube.Machinery.Limits;

namespace MiniKube.Machinery.Hosting.Streams;

/// <summary>Resolves names outside the thread pool. On Linux, a lookup blocks its thread until the name server responds or times out,
/// even if it is cancelled. Thread-safe.</summary>
public sealed class HostLookups(Func<string, IPAddress[]> resolve)
{
    public const int ThreadsPerOwner = 8;

    public static readonly Limit Threads = new("host-lookups-per-owner", ThreadsPerOwner, "lookups")
    {
        Rule = "The host names that a process resolves at the same time for one owner, such as a namespace that pulls images. The "
            + "others wait.",
        InKubernetes = "No limit.",
    };

    private readonly KeyedConcurrency _threads = new(Threads);

    /// <param name="owner">A lookup counts against its owner until its thread has ended.</param>
    public async Task<IPAddress[]> ResolveAsync(string host, string owner, CancellationToken cancellationToken)
    {
        var slot = await _threads.EnterAsync(owner, cancellationToken).ConfigureAwait(false);
        return await RunAsync(host, slot).WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<IPAddress[]> RunAsync(string host, IDisposable slot)
    {
        const TaskCreationOptions Options = TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously;
        using (slot)
            return await Task.Factory.StartNew(() => resolve(host), CancellationToken.None, Options, TaskScheduler.Default)
                .ConfigureAwait(false);
    }
}
