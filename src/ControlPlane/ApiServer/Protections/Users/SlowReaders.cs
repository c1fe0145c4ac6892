using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits the objects that a user keeps in memory by reading lists and watches slowly. Responses share their objects with the
/// cache at first, but after updates, each of them can hold different versions. Thread-safe.</summary>
public sealed class SlowReaders(TimeProvider time) : IResponseTracker
{
    public static readonly Limit Unread = new("unread-responses-per-user", BytesPerUser, "bytes")
    {
        Rule = "The objects that a user's lists and watches hold after they have had unsent data for 4 to 6 seconds. The "
            + "newest of these responses are aborted. Administrators and the control plane are exempt.",
        InKubernetes = "A slow watch is ended, and a list after one minute.",
    };

    internal const long BytesPerUser = 128 << 20;

    /// <summary>A response is considered slow if it has unsent objects for this many consecutive checks.</summary>
    internal const int ChecksUntilSlow = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private readonly Lock _gate = new();
    private readonly LinkedList<Response> _responses = [];

    /// <summary>Tracks a response until the result is disposed. Administrators and the control plane are exempt.</summary>
    /// <param name="held">Returns the bytes of the objects that the response holds. Called on another thread.</param>
    public IDisposable? Track(ApiRequest request, Func<long> held)
    {
        if (request.Context.User.InGroup(UserInfo.Masters) || Callers.IsControlPlane(request.Context.User))
            return null;
        lock (_gate)
            return new Registration(this, _responses.AddLast(new Response(request, held)));
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
            Check();
    }

    /// <summary>Aborts a slow response if its user's older slow responses already reach the limit. The oldest is never aborted.</summary>
    internal void Check()
    {
        var bytesOfUsers = new Dictionary<string, long>(StringComparer.Ordinal);
        lock (_gate) // also during an abort, because Kestrel reuses the context of a request that has ended
        {
            foreach (Response response in _responses.ToArray())
            {
                long bytes = response.Held();
                response.Checks = bytes > 0 ? response.Checks + 1 : 0;
                if (response.Checks < ChecksUntilSlow)
                    continue;
                string user = Callers.KeyOf(response.Request.Context.User);
                long older = bytesOfUsers.GetValueOrDefault(user);
                if (older >= BytesPerUser)
                {
                    Unread.Reached();
                    response.Request.Http.Abort();
                }
                bytesOfUsers[user] = older + bytes;
            }
        }
    }

    private sealed record Response(ApiRequest Request, Func<long> Held)
    {
        public int Checks { get; set; }
    }

    private sealed class Registration(SlowReaders readers, LinkedListNode<Response> node) : IDisposable
    {
        public void Dispose()
        {
            lock (readers._gate)
                node.List?.Remove(node);
        }
    }
}
