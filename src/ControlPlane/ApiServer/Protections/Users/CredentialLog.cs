using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Logs why credentials are refused. Anyone can send invalid ones, so only some are logged each second, and the others are
/// counted. Thread-safe.</summary>
public sealed class CredentialLog(ILogger log, TimeProvider time)
{
    private const int LinesPerSecond = 10;

    public static readonly Limit Lines = new("log-of-invalid-credentials", LinesPerSecond, "lines per second")
    {
        Rule = "The log lines about refused credentials. The others are counted.",
        InKubernetes = "Each is logged.",
    };

    private readonly KeyedRate<bool> _lines = new(Lines, LinesPerSecond, TimeSpan.FromSeconds(1) / LinesPerSecond, time);
    private long _omitted;

    public void Refused(string reason)
    {
        if (!_lines.TryTake(true))
        {
            Interlocked.Increment(ref _omitted);
            return;
        }
        if (Interlocked.Exchange(ref _omitted, 0) is > 0 and var omitted)
            ApiLog.UnauthenticatedOmitted(log, omitted);
        ApiLog.Unauthenticated(log, reason);
    }
}
