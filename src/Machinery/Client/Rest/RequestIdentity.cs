using System.Net.Http.Headers;
using System.Text;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>The headers that authenticate the client, if it does not use a certificate.</summary>
internal sealed class RequestIdentity(ClientConfig config, TimeProvider time)
{
    private static readonly TimeSpan TokenPause = TimeSpan.FromSeconds(10);
    private readonly Lock _gate = new();
    private readonly (string Name, string Value)[] _impersonation = RepeatedHeaders.Combine(Impersonation(config));
    private string? _token;
    private long _tokenRead;

    /// <summary>Whether a header has several values, which only HTTP/1.1 can carry.</summary>
    public bool RepeatsHeaders => Array.Exists(_impersonation, header => RepeatedHeaders.HasSeveralLines(header.Value));

    public IEnumerable<(string Name, string Value)> Headers() =>
        Authorization() is { } authorization ? _impersonation.Prepend(("Authorization", authorization.ToString())) : _impersonation;

    private static IEnumerable<(string Name, string Value)> Impersonation(ClientConfig config)
    {
        if (config.ImpersonateUser is not { Length: > 0 } user) yield break;
        yield return ("Impersonate-User", user);
        foreach (var group in config.ImpersonateGroups) yield return ("Impersonate-Group", group);
        if (config.ImpersonateUid is { } uid) yield return ("Impersonate-Uid", uid);
        if (config.ImpersonateExtra is null) yield break;
        foreach (var (key, values) in config.ImpersonateExtra)
        {
            foreach (var value in values ?? []) yield return ($"Impersonate-Extra-{Uri.EscapeDataString(key)}", value);
        }
    }

    private AuthenticationHeaderValue? Authorization()
    {
        if ((FileToken() ?? config.Token) is { Length: > 0 } token) return new AuthenticationHeaderValue("Bearer", token);
        if (config.Username is null) return null;
        return new AuthenticationHeaderValue("Basic",
            Convert.ToBase64String(Encoding.UTF8.GetBytes($"{config.Username}:{config.Password}")));
    }

    private string? FileToken()
    {
        if (config.TokenFile is null) return null;
        lock (_gate)
        {
            if (_token is not null && time.GetElapsedTime(_tokenRead) < TokenPause) return _token;
            try
            {
                _token = File.ReadAllText(config.TokenFile).Trim();
                _tokenRead = time.GetTimestamp();
            }
            catch (IOException) when ((_token ?? config.Token) is { Length: > 0 })
            {
                // The last token is used until the file can be read again.
            }

            return _token;
        }
    }
}
