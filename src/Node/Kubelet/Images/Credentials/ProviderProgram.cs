using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Node.Kubelet.Images.Credentials;

/// <summary>A provider has given no credentials. The message is for the log, and quotes neither its response nor a token.</summary>
internal sealed class ProviderException(string message) : Exception(message);

/// <summary>A CredentialProviderResponse.</summary>
/// <param name="CacheDuration">Null for the default of the provider.</param>
internal sealed record ProviderResponse(string CacheKeyType, TimeSpan? CacheDuration,
    IReadOnlyList<(RegistryKey Key, Cri.AuthConfig Auth)> Entries);

/// <summary>Runs the program of a provider: the request goes to its input, and the response is its output.</summary>
internal sealed class ProviderProgram(MetricRegistry metrics, TimeProvider time)
{
    private const int MaxErrorLength = 2048;

    /// <summary>Shorter values of variables are settings, and masking them would garble the message.</summary>
    private const int MinSecretLength = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private static readonly double[] Buckets = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

    private readonly Counter _errors =
        metrics.Counter("kubelet_credential_provider_plugin_errors_total", "Failed runs of a credential provider.", "plugin_name");

    private readonly Histogram _duration = metrics.Histogram("kubelet_credential_provider_plugin_duration",
        "Duration of the runs of a credential provider, in seconds.", Buckets, "plugin_name");

    /// <param name="image">The registry and the repository.</param>
    /// <exception cref="ProviderException">The program has failed, or its response is invalid.</exception>
    public async Task<ProviderResponse> RunAsync(ProviderConfig provider, string image, PodAccount? account)
    {
        var started = time.GetTimestamp();
        try
        {
            return Parse(await ExecuteAsync(provider, Request(provider, image, account)), provider.ApiVersion);
        }
        catch (Exception e) when (e is IOException or Win32Exception)
        {
            _errors.With(provider.Name).Increment();
            var message = provider.Env.Select(variable => variable.Value).Append(account?.Token ?? "")
                .Where(secret => secret.Length >= MinSecretLength)
                .Aggregate(e.Message, (text, secret) => text.Replace(secret, "[redacted]", StringComparison.Ordinal));
            throw new ProviderException($"error execing credential provider plugin {provider.Name} for image {image}: "
                + message[..Math.Min(message.Length, MaxErrorLength)]);
        }
        finally
        {
            _duration.With(provider.Name).Observe(time.GetElapsedTime(started).TotalSeconds);
        }
    }

    private static string Request(ProviderConfig provider, string image, PodAccount? account)
    {
        var request = new JsonObject { ["kind"] = "CredentialProviderRequest", ["apiVersion"] = provider.ApiVersion, ["image"] = image };
        if (account is not null) request["serviceAccountToken"] = account.Token;
        if (account is { Annotations.Count: > 0 })
            request["serviceAccountAnnotations"] =
                new JsonObject(account.Annotations.Select(a => KeyValuePair.Create(a.Key, (JsonNode?)a.Value)));
        return request.ToJsonString() + "\n";
    }

    private async Task<string> ExecuteAsync(ProviderConfig provider, string request)
    {
        var start = new ProcessStartInfo(provider.Program, provider.Args);
        foreach (var (name, value) in provider.Env) start.Environment[name] = value;
        using var deadline = new CancellationTokenSource(Timeout, time);
        try
        {
            var result = await Programs.RunAsync(start, request, deadline.Token);
            return result.ExitCode == 0 ? result.Output : throw new IOException($"exit status {result.ExitCode}: {result.Error.Trim()}");
        }
        catch (OperationCanceledException)
        {
            throw new IOException("context deadline exceeded");
        }
    }

    private static ProviderResponse Parse(string output, string apiVersion)
    {
        try
        {
            var response = new StrictObject(JsonElement.Parse(output), "", "kind", "apiVersion", "cacheKeyType", "cacheDuration", "auth");
            if (response.Text("apiVersion") != apiVersion)
                throw new ProviderException($"apiVersion from credential plugin response did not match expected apiVersion:{apiVersion}, "
                    + $"actual apiVersion:{response.Text("apiVersion")}");
            if (response.Text("kind") != "CredentialProviderResponse") throw new FormatException("wrong kind");
            var auth = response.Child("auth");
            return new(response.Text("cacheKeyType"), response.Duration("cacheDuration"),
                [.. auth.Names.Select(key => (RegistryKey.Parse(key), Login(auth.Child(key, "username", "password"))))]);
        }
        catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException)
        {
            // The reason could quote a password.
            throw new ProviderException("error decoding credential provider plugin response from stdout");
        }
    }

    private static Cri.AuthConfig Login(StrictObject entry) =>
        new() { Username = entry.Text("username"), Password = entry.Text("password") };
}
