using System.Text;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Testing.Host.Certificates;

/// <summary>The stand-in's own definitions of cert-manager's kinds.</summary>
internal static class Definitions
{
    public const string Group = "cert-manager.io";

    /// <summary>The field manager of the stand-in's writes, and the label of its definitions.</summary>
    public const string Manager = "mk-cert-manager";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public static IReadOnlyList<string> Plurals { get; } = ["certificates", "issuers", "clusterissuers"];

    public static bool AreServed(StorageParts storage) =>
        Plurals.All(plural => storage.Served.Current.Find(Group, "v1", plural) is not null);

    /// <summary>Whether somebody else has defined one of the kinds.</summary>
    public static async Task<bool> AreForeignAsync(StorageParts storage, CancellationToken cancellationToken)
    {
        var all = await storage.Reader.FreshSnapshotAsync(CustomResourceDefinitionResource.Descriptor, cancellationToken);
        return Plurals.Any(plural => all.Find("", $"{plural}.{Group}") is { } found
            && found.Labels.GetValueOrDefault("app.kubernetes.io/managed-by") != Manager);
    }

    /// <summary>Creates those that are missing, and waits until they are served.</summary>
    public static async Task EnsureAsync(StorageParts storage, KubeClient admin, CancellationToken cancellationToken)
    {
        if (AreServed(storage)) return;
        var resource = CustomResourceDefinitionResource.Descriptor;
        using var file = new StreamReader(typeof(Definitions).Assembly.GetManifestResourceStream("definitions.yaml")!);
        foreach (var definition in YamlDocuments.Parse(await file.ReadToEndAsync(cancellationToken))[0]["items"]!.AsArray())
        {
            var response = await admin.Raw.SendAsync(HttpMethod.Post, $"{resource.Type.Path(null)}?fieldManager={Manager}",
                Encoding.UTF8.GetBytes(definition!.ToJsonString()), "application/json", null, cancellationToken);
            if (response.Status != System.Net.HttpStatusCode.Conflict) response.EnsureSuccess();
        }

        var (changes, start) = (new ChangeSignal(storage.Caches, [resource], TimeProvider.System), TimeProvider.System.GetTimestamp());
        while (!AreServed(storage))
        {
            if (TimeProvider.System.GetElapsedTime(start) > Patience)
                throw ApiErrors.Timeout($"the definitions of {Group} are not established, or do not serve v1");
            await changes.WaitAsync(Patience, cancellationToken);
            await storage.Served.CatchUpAsync(cancellationToken);
        }
    }
}
