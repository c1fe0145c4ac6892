using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ApiServer.Protections.Users;

/// <summary>Logs why credentials are refused. Anyone can send invalid ones, so only some are logged each second, and the others are
/// counted. Thread-safe.</summary>
public sealed class CredentialLog(ILogger log, TimeProvider time)
{
    private const int LinesPerSecond = 10;

    private readonly Lock _gate = new();
    private long _second;
    private long _refused;

    public void Refused(string reason)
    {
        long omitted = 0, second = time.GetUtcNow().ToUnixTimeSeconds();
        lock (_gate)
        {
            if (second != _second)
                (omitted, _refused, _second) = (_refused - LinesPerSecond, 0, second);
            if (++_refused > LinesPerSecond)
                return;
        }
        if (omitted > 0)
            ApiLog.UnauthenticatedOmitted(log, omitted);
        ApiLog.Unauthenticated(log, reason);
    }
}
