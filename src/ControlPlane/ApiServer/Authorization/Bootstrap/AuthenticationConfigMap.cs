using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>Publishes whom aggregated API servers should trust: <c>extension-apiserver-authentication</c> in kube-system.</summary>
public sealed class AuthenticationConfigMap(AuthenticationOptions options, IObjectReader objects, IObjectWriter writer) : IStartupTask
{
    private const string Namespace = "kube-system";
    private const string ConfigMapName = "extension-apiserver-authentication";

    private readonly StandardObjects _standard = new(objects, writer);

    public string Name => "start-cluster-authentication-info-controller";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var data = Data();
        if (data.Count == 0) return;
        var wanted = new ConfigMap
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new ObjectMeta { Name = ConfigMapName, Namespace = Namespace },
            Data = data,
        };
        await _standard.KeepAsync(objects.Resource("", "configmaps"), ApiObject.Of(wanted), cancellationToken);
    }

    private Dictionary<string, string> Data()
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal);
        if (options.ClientCaFile.Length > 0) data["client-ca-file"] = ReadBundle(options.ClientCaFile);
        var proxy = options.RequestHeader;
        if (proxy.ClientCaFile.Length == 0) return data;
        data["requestheader-client-ca-file"] = ReadBundle(proxy.ClientCaFile);
        data["requestheader-allowed-names"] = Json(proxy.AllowedNames);
        data["requestheader-username-headers"] = Json(proxy.UsernameHeaders);
        data["requestheader-uid-headers"] = Json(proxy.UidHeaders);
        data["requestheader-group-headers"] = Json(proxy.GroupHeaders);
        data["requestheader-extra-headers-prefix"] = Json(proxy.ExtraHeaderPrefixes);
        return data;
    }

    /// <summary>Throws if the file has no certificate, so that the last valid bundle stays published.</summary>
    private static string ReadBundle(string path)
    {
        var bundle = PemFiles.LoadBundle(path);
        string pem = bundle.ExportCertificatePems() + "\n";
        foreach (var certificate in bundle) certificate.Dispose();
        return pem;
    }

    private static string Json(string[] names) => new JsonArray([.. names.Select(n => (JsonNode)n)]).ToJsonString();
}
