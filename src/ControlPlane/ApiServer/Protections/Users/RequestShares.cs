using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Limits what the requests of one user occupy while they do not work: their number, the memory of their bodies, and streams.
/// Administrators (<c>system:masters</c>) are not limited. Requests over the limit are refused at once with <c>Retry-After</c>.</summary>
public sealed class RequestShares
{
    public static readonly Limit Pending = new("requests-per-user", ApiLimits.UserRequests, "requests")
    {
        IsForTenants = true,
        Rule = "The requests of one user that are not complete, streams included. More get 429. Administrators are exempt.",
        InKubernetes = "Only priority and fairness limits requests.",
    };

    public static readonly Limit Streams = new("streams-per-user", ApiLimits.UserStreams, "streams")
    {
        IsForTenants = true,
        Rule = "The watches, logs and sessions of one user. A watch counts as ten more for each 128 characters of its label "
            + "selector, and each 512 of its field selector. More get 429. Administrators are exempt.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Bodies = new("request-memory-per-user", ApiLimits.UserBodyBytes, "bytes")
    {
        IsForTenants = true,
        Rule = "The bodies of one user that are being received or worked on. A custom object, or one that goes to a webhook,"
            + " counts with the memory of its copies. More get 429. Administrators are exempt.",
        InKubernetes = "Each body is limited to 3 MiB, as here.",
    };

    public static readonly Limit Forwarded = new("forwarded-requests", ApiLimits.ForwardedRequests, "requests")
    {
        IsForTenants = true,
        Rule = "The requests of all users that are being forwarded to kubelets, pods and aggregated APIs. A user may have a "
            + "quarter of what is free. More get 429. Administrators are exempt.",
        InKubernetes = "No limit.",
    };

    public static readonly Limit Encodings = new("large-events-per-user", ApiLimits.UserEncodings, "events")
    {
        IsForTenants = true,
        Rule = "The events above 63 KiB that the watches of one user are sending as protobuf, tables or metadata. The others"
            + " wait.",
        InKubernetes = "No limit.",
    };

    private readonly SharedBudget<string> _pending = new(Pending, Machinery.Limits.Share.PerHolder);
    private readonly SharedBudget<string> _streams = new(Streams, Machinery.Limits.Share.PerHolder);
    private readonly SharedBudget<string> _bodies = new(Bodies, Machinery.Limits.Share.PerHolder);
    private readonly SharedBudget<string> _forwarded = new(Forwarded, Machinery.Limits.Share.OfWhatIsFree());
    private readonly KeyedConcurrency _encodings = new(Encodings);

    /// <summary>Starts counting a request for its user. Dispose the result when the request is complete.</summary>
    /// <param name="extension">Components have a separate share for each value: they watch all resources and write in all namespaces, and
    /// must still be able to work when aggregated APIs, custom resources or the webhook of one namespace use up theirs.</param>
    /// <exception cref="StatusException">429.</exception>
    public Share Open(UserInfo user, string? extension = null)
    {
        if (user.InGroup(UserInfo.Masters))
            return new Share(this, null);
        string key = extension is not null && Callers.IsComponent(user) ? $"{Callers.KeyOf(user)} {extension}" : Callers.KeyOf(user);
        Take(_pending, key, 1);
        return new Share(this, key);
    }

    /// <summary>How many streams a request counts as. The selectors of all watches are compared with each change on the one loop that
    /// updates all caches, so their total length is limited. A field selector with the longest usual name costs nothing extra.</summary>
    public static int WeightOfStream(IQueryCollection query) =>
        1 + (10 * ((ListQuery.Text(query, "labelSelector").Length / 128) + (ListQuery.Text(query, "fieldSelector").Length / 512)));

    private static void Take(SharedBudget<string> budget, string key, long amount)
    {
        if (!budget.TryAdd(key, amount))
            throw ApiErrors.TooManyRequests(budget.Limit.Explain(ApiErrors.TooManyRequestsMessage));
    }

    /// <summary>The usage of one request. Thread-safe, because the deletion of a collection works on several objects at a time.</summary>
    public sealed class Share : IRequestMemory, IEncodingScheduler, IDisposable
    {
        private readonly Lock _gate = new();
        private readonly RequestShares _shares;

        /// <summary>Null if the request is exempt, or complete.</summary>
        private string? _key;
        private long _streams, _bodyBytes, _sockets;

        internal Share(RequestShares shares, string? key) => (_shares, _key) = (shares, key);

        /// <summary>Counts the request as a stream, or as several.</summary>
        /// <exception cref="StatusException">429.</exception>
        public void EnterStream(int weight = 1) => Add(_shares._streams, weight, ref _streams);

        /// <summary>Counts the request as one that is forwarded to another server, for which it needs a socket.</summary>
        /// <exception cref="StatusException">429.</exception>
        public void EnterForwarded() => Add(_shares._forwarded, 1, ref _sockets);

        public void Receive(long bytes) => Add(_shares._bodies, bytes, ref _bodyBytes);

        public void Hold(long weight)
        {
            lock (_gate)
                Receive(weight - _bodyBytes);
        }

        public async Task EncodeAsync(Func<ValueTask> work, CancellationToken cancellationToken)
        {
            using (await _shares._encodings.EnterAsync(_key, cancellationToken))
                await work();
        }

        public void Dispose()
        {
            lock (_gate)
            {
                if (_key is not { } key)
                    return;
                _key = null;
                Release(_shares._streams, _streams);
                Release(_shares._bodies, _bodyBytes);
                Release(_shares._forwarded, _sockets);
                Release(_shares._pending, 1);

                void Release(SharedBudget<string> budget, long amount)
                {
                    if (amount > 0)
                        budget.Add(key, -amount);
                }
            }
        }

        private void Add(SharedBudget<string> budget, long amount, ref long own)
        {
            lock (_gate)
            {
                if (_key is null || amount <= 0)
                    return;
                Take(budget, _key, amount);
                own += amount;
            }
        }
    }
}
