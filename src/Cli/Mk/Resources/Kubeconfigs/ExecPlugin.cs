using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Formats;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Resources.Kubeconfigs;

/// <summary>Runs the <c>exec</c> plugin of a user. It gets an ExecCredential in KUBERNETES_EXEC_INFO, and prints one with a status.
/// Its standard error is ours.</summary>
public sealed class ExecPlugin(KubeConfigExec exec, KubeConfigCluster cluster)
{
    private const string Group = "client.authentication.k8s.io";
    private const int NoSuchFile = 2;

    public bool IsInputTaken { get; init; }

    private string? Mode => string.IsNullOrEmpty(exec.InteractiveMode) ? DefaultMode(exec.ApiVersion) : exec.InteractiveMode;

    /// <summary>Null for a version that requires <c>interactiveMode</c>.</summary>
    public static string? DefaultMode(string? apiVersion) => apiVersion is $"{Group}/v1beta1" or $"{Group}/v1alpha1" ? "IfAvailable" : null;

    /// <summary>What is wrong with the plugin's configuration, in kubectl's words; null if nothing is.</summary>
    public string? Problem(string user) =>
        string.IsNullOrEmpty(exec.Command) ? $"command must be specified for {user} to use exec authentication plugin"
        : string.IsNullOrEmpty(exec.ApiVersion) ? $"apiVersion must be specified for {user} to use exec authentication plugin"
        : exec.Env?.Any(v => string.IsNullOrEmpty(v?.Name)) == true
            ? $"env variable name must be specified for {user} to use exec authentication plugin"
        : Mode is null ? $"interactiveMode must be specified for {user} to use exec authentication plugin"
        : Mode is not ("Never" or "IfAvailable" or "Always") ? $"invalid interactiveMode for {user}: \"{Mode}\""
        : null;

    /// <exception cref="KubeConfigException">The version of the protocol is unknown.</exception>
    public CredentialSource Credentials(TimeProvider time) => exec.ApiVersion is $"{Group}/v1" or $"{Group}/v1beta1"
        ? new CredentialSource(RunAsync, time)
        : throw new KubeConfigException($"exec plugin: invalid apiVersion \"{exec.ApiVersion}\"");

    private async Task<ClientCredential> RunAsync(CancellationToken cancellationToken)
    {
        var obstacle = Console.IsInputRedirected ? "standard input is not a terminal"
            : IsInputTaken ? "used by stdin resource manifest reader"
            : null;
        if (Mode == "Always" && obstacle is not null)
            throw new KubeConfigException($"exec plugin cannot support interactive mode: {obstacle}");
        var isInteractive = Mode != "Never" && obstacle is null;
        using var process = Start(isInteractive);
        try
        {
            if (!isInteractive) process.StandardInput.Close();
            var output = await process.StandardOutput.ReadToEndAsync(cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0
                ? Decode(output)
                : throw new KubeConfigException($"exec: executable {exec.Command} failed with exit code {process.ExitCode}");
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            throw;
        }
    }

    private Process Start(bool isInteractive)
    {
        var start = new ProcessStartInfo(exec.Command!, (exec.Args ?? []).Select(a => a ?? ""))
        {
            RedirectStandardInput = !isInteractive,
            RedirectStandardOutput = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        foreach (var variable in exec.Env ?? []) start.Environment[variable.Name!] = variable.Value ?? "";
        var request = new ExecRequest("ExecCredential", exec.ApiVersion!,
            new(exec.ProvideClusterInfo == true ? Info() : null, isInteractive));
        start.Environment["KUBERNETES_EXEC_INFO"] = JsonSerializer.Serialize(request, ExecJson.Default.ExecRequest);
        try
        {
            return Programs.Start(start);
        }
        catch (Win32Exception e)
        {
            throw new KubeConfigException(e.NativeErrorCode != NoSuchFile ? $"exec: {e.Message}" : $"""
                exec: executable {exec.Command} not found

                It looks like you are trying to use a client-go credential plugin that is not installed.

                To learn more about this feature, consult the documentation available at:
                      https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins

                {exec.InstallHint}
                """.TrimEnd(), e);
        }
    }

    private JsonObject Info()
    {
        var authority = KubeConfigFile.Resolve(cluster, new KubeConfigUser()).CertificateAuthority?.Read();
        var config = cluster.Extensions?.FirstOrDefault(e => e?.Name == $"{Group}/exec")?.Extension;
        var info = new JsonObject { ["server"] = cluster.Server };
        if (!string.IsNullOrEmpty(cluster.TlsServerName)) info["tls-server-name"] = cluster.TlsServerName;
        if (cluster.InsecureSkipTlsVerify == true) info["insecure-skip-tls-verify"] = true;
        if (authority is not null) info["certificate-authority-data"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(authority));
        if (!string.IsNullOrEmpty(cluster.ProxyUrl)) info["proxy-url"] = cluster.ProxyUrl;
        if (cluster.DisableCompression == true) info["disable-compression"] = true;
        info["config"] = config is { } value ? JsonNode.Parse(value.GetRawText()) : null;
        return info;
    }

    /// <summary>Errors do not quote the output, which may have secrets.</summary>
    private ClientCredential Decode(string output)
    {
        ExecResponse? response;
        try
        {
            var json = output.AsSpan().TrimStart() is ['{', ..] ? JsonNode.Parse(output) : YamlDocuments.ParseFirst(output, out _);
            response = json.Deserialize(ExecJson.Default.ExecResponse);
        }
        catch (Exception e) when (e is JsonException or DecodeException)
        {
            throw new KubeConfigException($"decoding stdout: json parse error: the output of {exec.Command} is not an ExecCredential", e);
        }

        if (response?.ApiVersion is { Length: > 0 } version && version != exec.ApiVersion)
            throw new KubeConfigException(
                $"exec plugin is configured to use API version {exec.ApiVersion}, plugin returned version {version}");
        return Credential(response?.Status ?? throw new KubeConfigException("exec plugin didn't return a status field"));
    }

    private static ClientCredential Credential(ExecStatus status)
    {
        var (certificate, key) = (Pem(status.ClientCertificateData), Pem(status.ClientKeyData));
        var token = status.Token?.Trim() is { Length: > 0 } text ? text : null;
        if (token is null && certificate is null && key is null)
            throw new KubeConfigException("exec plugin didn't return a token or cert/key pair");
        if (certificate is null != key is null) throw new KubeConfigException("exec plugin returned only certificate or key, not both");
        DateTimeOffset? expires = status.ExpirationTimestamp is null ? null
            : DateTimeOffset.TryParse(status.ExpirationTimestamp, CultureInfo.InvariantCulture, out var time) ? time
            : throw new KubeConfigException($"decoding stdout: invalid expirationTimestamp \"{status.ExpirationTimestamp}\"");
        return new ClientCredential { Token = token, Certificate = certificate, Key = key, Expires = expires };
    }

    private static PemSource? Pem(string? text) => string.IsNullOrEmpty(text) ? null : new PemSource(null, text);
}

internal sealed record ExecRequest(string Kind, string ApiVersion, ExecSpec Spec);

internal sealed record ExecSpec(JsonObject? Cluster, bool Interactive);

internal sealed record ExecResponse(string? ApiVersion, ExecStatus? Status);

internal sealed record ExecStatus(string? Token, string? ClientCertificateData, string? ClientKeyData, string? ExpirationTimestamp);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ExecRequest))]
[JsonSerializable(typeof(ExecResponse))]
internal sealed partial class ExecJson : JsonSerializerContext;
