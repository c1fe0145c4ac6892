using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Refuses the requests of users whose audit events pile up. Requests are audited before their number is limited.</summary>
internal sealed class AuditBacklog : IAuditBacklog
{
    internal const int MaxWaiting = 500;

    /// <summary>For all users together. Above it, only users without waiting events are admitted.</summary>
    internal const int MaxBytes = 64 * 1024 * 1024;

    /// <summary>The estimated memory of a request whose event is waiting.</summary>
    private const int RequestBytes = 32 * 1024;

    public static readonly Limit Waiting = new("waiting-audit-events-per-user", MaxWaiting, "events")
    {
        IsForTenants = true,
        Rule = "The events that wait for a blocking audit backend. Once those of all users take 64 MiB, a user may have only"
            + " one. Further requests get 429. Administrators and the control plane are exempt.",
        InKubernetes = "No limit.",
    };

    private readonly SharedBudget<string> _events = new(Waiting, Share.PerHolder);
    private long _bytes;

    public string? RefusalFor(UserInfo user) => !user.InGroup(UserInfo.Masters) && !Callers.IsControlPlane(user)
        && _events.HeldBy(Callers.KeyOf(user)) >= (Interlocked.Read(ref _bytes) > MaxBytes ? 1 : MaxWaiting)
            ? Waiting.Refuse(ApiErrors.TooManyRequestsMessage)
            : null;

    public IDisposable Add(UserInfo user, int bytes)
    {
        var entry = new Entry(this, Callers.KeyOf(user), RequestBytes + (long)bytes);
        entry.Count(1);
        return entry;
    }

    private sealed class Entry(AuditBacklog backlog, string user, long bytes) : IDisposable
    {
        public void Count(int sign)
        {
            backlog._events.Add(user, sign);
            Interlocked.Add(ref backlog._bytes, sign * bytes);
        }

        public void Dispose() => Count(-1);
    }
}
