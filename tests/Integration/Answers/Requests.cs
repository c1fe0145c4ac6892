using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.Integration.Tests.Answers;

/// <param name="Name">Unique among all requests.</param>
internal sealed record Request(string Name, string Method, string Path, JsonNode? Body = null, string ContentType = Requests.Json)
{
    public string Accept { get; init; } = Requests.Json;

    /// <summary>The body is merged into the object that a GET of the path returns, as a client does that reads and then writes.</summary>
    public bool ReadsFirst { get; init; }

    /// <summary>The request is repeated until the answer contains this text, which a controller in the server writes.</summary>
    public string? Until { get; init; }

    /// <summary>Of a Table, only the rows are compared. The descriptions of its columns are our own.</summary>
    public bool OnlyRows { get; init; }
}

/// <summary>The requests about one sample, in the order in which they are sent.</summary>
internal sealed class Requests(Sample sample, Mutations mutations)
{
    public const string Json = "application/json";
    private const string DryRun = "?dryRun=All";
    private const string Merge = PatchMediaTypes.Merge;
    private const string Apply = PatchMediaTypes.ApplyYaml;

    private static readonly string[] ListOptions =
    [
        "limit=1", "limit=x", "continue=x", "labelSelector=a+in+(b,c)", "labelSelector=!a", "labelSelector=a+in", "labelSelector=a%3D%3D%3D",
        "fieldSelector=spec.unknown%3Da", "fieldSelector=a", "resourceVersion=x", "resourceVersionMatch=Exact", "sendInitialEvents=true",
    ];

    /// <summary>Discovery, and the requests about each sample that a server with these features serves.</summary>
    public static List<Request> For(List<Sample> samples, FeatureSet features)
    {
        var unserved = ResourceTable.All.Where(r => r.Gate is { } gate && !features.IsEnabled(gate)).Select(r => r.Type).ToList();
        var mutations = new Mutations();
        IEnumerable<Request> namespaces = samples.Where(s => s.Type.Namespaced).Select(s => s.Namespace).Distinct().Select(name =>
            new Request($"namespace {name}", "POST", "/api/v1/namespaces", Metadata("name", name)));
        var account = new Request("account of pods", "POST", "/api/v1/namespaces/pod/serviceaccounts", Metadata("name", "default"));
        IEnumerable<Request> ofSamples = samples.SelectMany(s => new Requests(s, mutations).All()).DistinctBy(r => r.Name)
            // Mutations are handed out in turn, so the samples of these kinds take theirs too.
            .Where(r => !unserved.Exists(type => r.Name.StartsWith($"{type.GroupResource} ", StringComparison.Ordinal)));
        return [.. Discovery(), .. namespaces, account, .. ofSamples];
    }

    private static IEnumerable<Request> Discovery()
    {
        foreach (string root in ResourceTable.All.Select(r => r.Type.Root).Distinct().Append("/apis"))
            yield return new Request($"discovery of {root}", "GET", root);
        foreach (string root in (string[])["/api", "/apis"])
        {
            yield return new Request($"discovery in one document of {root}", "GET", root)
            {
                Accept = $"{Json};g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
            };
        }
    }

    private IEnumerable<Request> All() => sample.Type.Can("get")
        ? [.. Creations(), .. Create(), .. Reads(), .. Updates(), .. StatusWrites(), .. Scales(), .. Writes(), .. Deletions()]
        : [Make("create", "POST", sample.Collection, sample.Object), .. Creations()];

    private IEnumerable<Request> Creations()
    {
        string path = sample.Collection + DryRun;
        Mutation[] general =
        [
            new("add", "/metadata/namespace", "other"), new("replace", "/apiVersion", "v9"), new("remove", "/kind"),
            new("add", "/metadata/name", "a.b"), new("add", "/metadata/name", new string('a', 64)), new("add", "/unknown", 1),
            .. sample.Status is null ? [] : new Mutation[] { new("add", "/status", sample.Status) },
        ];
        foreach (Mutation mutation in general.Concat(mutations.OfContent(sample.Object, sample.Type.Schema, "")))
            yield return Make($"create: {mutation}", "POST", path, Changed(mutation));
        yield return Make("create strictly", "POST", $"{path}&fieldValidation=Strict", Changed(new Mutation("add", "/unknown", 1)));
    }

    private IEnumerable<Request> Create()
    {
        yield return Make("get what is absent", "GET", sample.Path);
        yield return Make("update what is absent", "PUT", sample.Path + DryRun, sample.Object);
        yield return Make("apply what is absent", "PATCH", $"{sample.Path}{DryRun}&fieldManager=one", sample.Object, Apply);
        if (sample.Type.Namespaced) yield return Make("create in no namespace", "POST", sample.Type.Path("absent"), sample.Object);
        yield return Make("create", "POST", $"{sample.Collection}?fieldManager=creator", sample.Object);
        string? awaited = sample.Type.Kind switch
        {
            "CustomResourceDefinition" => "InitialNamesAccepted",
            "APIService" or "FlowSchema" => "conditions",
            _ => null,
        };
        yield return Make("get", "GET", sample.Path) with { Until = awaited };
        yield return Make("create again", "POST", sample.Collection, sample.Object);
    }

    private IEnumerable<Request> Reads()
    {
        string list = $"{sample.Collection}?fieldSelector=metadata.name%3D{sample.Name}";
        yield return Make("list", "GET", list);
        foreach (string form in (string[])["Table", "PartialObjectMetadata"])
            yield return Make($"get as {form}", "GET", sample.Path) with { Accept = $"{Json};as={form};g=meta.k8s.io;v=v1" };
        yield return Make("get an unknown subresource", "GET", $"{sample.Path}/unknown");
        yield return Make("get an unknown version", "GET",
            sample.Path.Replace($"/{sample.Type.Version}/", "/v9/", StringComparison.Ordinal));
        if (sample.Type.Kind is not ("ConfigMap" or "Pod" or "Deployment" or "Widget")) yield break;
        foreach (string option in ListOptions) yield return Make($"list with {option}", "GET", $"{sample.Collection}?{option}");
    }

    private IEnumerable<Request> Updates() => Mutations.OfUpdate(sample.Object, sample.Type.Schema)
        .Select(m => Make($"update: {m}", "PATCH", sample.Path + DryRun, m.Patch, PatchMediaTypes.Json));

    private IEnumerable<Request> StatusWrites()
    {
        if (sample.Status is null) yield break;
        string path = $"{sample.Path}/status";
        var status = new JsonObject { ["status"] = sample.Status.DeepClone() };
        yield return Make("status through the object", "PATCH", sample.Path + DryRun, status, Merge);
        yield return Make("status", "PUT", $"{path}?fieldManager=controller", status) with { ReadsFirst = true };
        foreach (Mutation mutation in mutations.OfContent(sample.Status, sample.Type.Schema!.Find("status")!.Node, "/status"))
            yield return Make($"status: {mutation}", "PATCH", path + DryRun, mutation.Patch, PatchMediaTypes.Json);
    }

    private IEnumerable<Request> Scales()
    {
        if (!sample.Has("scale")) yield break;
        string path = $"{sample.Path}/scale";
        yield return Make("get the scale", "GET", path);
        foreach (int replicas in (int[])[-1, 0, 3, 2])
        {
            var scale = new JsonObject { ["spec"] = new JsonObject { ["replicas"] = replicas } };
            yield return Make($"scale to {replicas}", "PATCH", replicas > 0 ? path : path + DryRun, scale, Merge);
        }
    }

    private IEnumerable<Request> Writes()
    {
        string path = sample.Path;
        yield return Make("update", "PUT", path, Label("put")) with { ReadsFirst = true };
        yield return Make("update nothing", "PUT", path, new JsonObject()) with { ReadsFirst = true };
        yield return Make("update without a version", "PUT", path + DryRun, sample.Object);
        foreach (var (member, value) in new[] { ("resourceVersion", "1"), ("name", "other"), ("uid", "other") })
            yield return Make($"update with another {member}", "PUT", path, Metadata(member, value)) with { ReadsFirst = true };
        yield return Make("merge patch", "PATCH", path, Label("merge"), Merge);
        yield return Make("strategic patch", "PATCH", path, Label("strategic"), PatchMediaTypes.StrategicMerge);
        yield return Make("strategic patch of all", "PATCH", path + DryRun, sample.Object, PatchMediaTypes.StrategicMerge);
        yield return Make("failing JSON patch", "PATCH", path, new Mutation("test", "/kind", "a").Patch, PatchMediaTypes.Json);
        JsonNode applied = MergePatch.Apply(sample.Object.DeepClone().AsObject(), Label("applied"));
        yield return Make("apply", "PATCH", $"{path}?fieldManager=one", sample.Object, Apply);
        yield return Make("apply with a conflict", "PATCH", $"{path}?fieldManager=two", applied, Apply);
        yield return Make("apply by force", "PATCH", $"{path}?fieldManager=two&force=true", applied, Apply);
        yield return Make("apply less", "PATCH", $"{path}?fieldManager=two", sample.Object, Apply);
    }

    private IEnumerable<Request> Deletions()
    {
        foreach (string policy in (string[])["Foreground", "Orphan", "Unknown"])
            yield return Make($"delete with {policy}", "DELETE", $"{sample.Path}{DryRun}&propagationPolicy={policy}");
        yield return Make("delete another uid", "DELETE", sample.Path, JsonNode.Parse("""{"preconditions":{"uid":"other"}}"""));
        if (sample.IsDefinition) yield break; // the next sample needs it
        yield return Make("delete", "DELETE", sample.Path);
        yield return Make("delete again", "DELETE", sample.Path);
    }

    private JsonObject Changed(Mutation mutation) => JsonPatch.Apply(sample.Object.DeepClone().AsObject(), mutation.Patch);

    private Request Make(string what, string method, string path, JsonNode? body = null, string contentType = Json) =>
        new($"{sample.Type.GroupResource} {what}", method, path, body, contentType);

    private static JsonObject Label(string value) => Metadata("labels", new JsonObject { ["step"] = value });

    private static JsonObject Metadata(string member, JsonNode value) => new() { ["metadata"] = new JsonObject { [member] = value } };
}
