using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;

/// <summary>Labels a token Secret with the day on which its token was last used. Kubernetes' legacy token cleaner disables generated
/// tokens that have not been used for a year. Thread-safe.</summary>
public sealed class SecretTokenUse(IObjectReader objects, IObjectWriter writer, TimeProvider time, ILogger log)
{
    /// <summary>The format of the label, and of the date on which tracking began.</summary>
    internal const string DateFormat = "yyyy-MM-dd";

    private const string LastUsed = "kubernetes.io/legacy-token-last-used";

    /// <summary>The keys of the Secrets that are being labeled.</summary>
    private readonly ConcurrentDictionary<string, bool> _writing = new(StringComparer.Ordinal);

    /// <summary>Writes the label in the background, so that a slow store does not delay the request. If the write fails, the next use
    /// tries again.</summary>
    public void Record(StoredObject secret)
    {
        // Another server's clock may have passed midnight already.
        var now = time.GetUtcNow();
        var label = secret.Labels.GetValueOrDefault(LastUsed);
        if (label == DayOf(now) || label == DayOf(now.AddDays(1)))
        {
            return;
        }

        if (secret.As<Secret>().Type == "kubernetes.io/service-account-token" && _writing.TryAdd(secret.Key, true))
        {
            _ = WriteAsync(secret, DayOf(now));
        }
    }

    internal static string DayOf(DateTimeOffset time) => time.UtcDateTime.ToString(DateFormat, CultureInfo.InvariantCulture);

    private async Task WriteAsync(StoredObject secret, string day)
    {
        try
        {
            await writer.UpdateAsync(null, objects.Resource("", "secrets"), secret.Namespace, secret.Name, Label, CancellationToken.None);
        }
        catch (StatusException e)
        {
            ApiLog.HookFailed(log, $"recording the use of the token in secret {secret.Key}", e.Message);
        }
        finally
        {
            _writing.TryRemove(secret.Key, out _);
        }

        void Label(ApiObject latest)
        {
            if (latest.Metadata.Uid == secret.Uid)
            {
                latest.Metadata.SetLabel(LastUsed, day);
            }
        }
    }
}
