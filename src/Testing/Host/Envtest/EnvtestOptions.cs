using System.Net;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Testing.Host.Clusters;

namespace MiniKube.Testing.Host.Envtest;

/// <summary>The flags of <c>kube-apiserver</c> in a folder for envtest: those of <c>mk-apiserver</c> with the defaults of the original, and
/// those of the host.</summary>
internal sealed record EnvtestOptions
{
    [Flag("nodes", "Also run the controllers, the scheduler and this number of simulated nodes, which may be 0.")]
    public int? Nodes { get; init; }

    [Flag("cert-manager", "Also run a stand-in for cert-manager.")]
    public bool CertManager { get; init; }

    [FlagGroup]
    public ApiServerOptions Server { get; init; } = new()
    {
        AllowPrivileged = false,
        ServiceClusterIpRange = "10.0.0.0/24",
    };

    /// <summary>Where clients in this process reach the server.</summary>
    public string Url => IPAddress.TryParse(Server.BindAddress, out var address) && Server.BindAddress is not ("0.0.0.0" or "::")
        ? $"https://{new IPEndPoint(address, Server.SecurePort)}"
        : $"https://127.0.0.1:{Server.SecurePort}";

    /// <summary>A variable that is empty counts as not set, as is usual in Makefiles.</summary>
    public static FlagResult<EnvtestOptions> Bind(string[] args, Func<string, string?> environment)
    {
        var bound = FlagBinder.Bind<EnvtestOptions>("kube-apiserver", args, "MK_ENVTEST",
            variable => environment(variable) is { Length: > 0 } value ? value : null);
        return bound.Options switch
        {
            null => bound with { Text = bound.Text.Replace("\"--nodes\" flag", "--nodes (MK_ENVTEST_NODES)", StringComparison.Ordinal) },
            { Nodes: < 0 } => new(null, 1, "Error: --nodes (MK_ENVTEST_NODES) must not be negative"),
            var options => bound with { Options = options with { Server = ClusterFlags.ForTests(AsOriginal(options.Server)) } },
        };
    }

    /// <summary>kube-apiserver has neither authorization nor NodeRestriction unless a flag asks for them. On loopback, it
    /// advertises the default interface, so the Service <c>kubernetes</c> has an endpoint.</summary>
    private static ApiServerOptions AsOriginal(ApiServerOptions options)
    {
        var (admission, authorization) = (options.Admission, options.Authorization);
        if (!admission.Enabled.Contains(NodeRestriction.PluginName))
            admission = admission with { Disabled = [.. admission.Disabled, NodeRestriction.PluginName] };
        if (authorization.ConfigFile.Length == 0 && ReferenceEquals(authorization.Modes, new AuthorizationOptions().Modes))
            authorization = authorization with { Modes = [AuthorizationOptions.AlwaysAllow] };
        if (options.AdvertiseAddress.Length == 0 && IPAddress.TryParse(options.BindAddress, out var bound) && IPAddress.IsLoopback(bound))
            options = options with { AdvertiseAddress = new ApiServerOptions().Advertised };
        return options with { Admission = admission, Authorization = authorization };
    }
}
