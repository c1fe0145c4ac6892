using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Web;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Subresources;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Decoding;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Twins.Tests.Controllers.Playing;

namespace MiniKube.Twins.Tests.Controllers.Replaying;

/// <summary>Serves a <see cref="StoryStore"/> to real clients, in place of the network.</summary>
/// <param name="metrics">Answers the paths of the metrics APIs, and returns null for others.</param>
/// <param name="log">Receives a line for each write.</param>
internal sealed class StoryApi(StoryStore store, Func<string, string?> metrics, Action<string>? log) : HttpMessageHandler
{
    /// <summary>Only these resources are discovered, so that the garbage collector does not watch all others in each story.</summary>
    private static readonly Dictionary<string, string?> DiscoveryDocuments = ((string[])["/api", "/apis"]).ToDictionary(path => path,
        path => Discovery.Answer(path, type => type.Plural == "services" || Observer.Resources.Contains(type.Plural)));

    private static readonly ILookup<string, ResourceType> Roots = BuiltInResources.All.ToLookup(type => type.Root);

    private readonly List<PipeWriter> _watches = [];

    public void EndWatches()
    {
        foreach (var watch in _watches) watch.Complete();
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var path = request.RequestUri!.AbsolutePath;
        if ((DiscoveryDocuments.GetValueOrDefault(path) ?? metrics(path) ?? ResourceList(path)) is { } document)
            return Answer(HttpStatusCode.OK, Encoding.UTF8.GetBytes(document));
        try
        {
            var target = ApiPath.Parse(path) ?? throw ApiErrors.PathNotFound();
            var context = store.Context(store.Resource(target.Kind.Group, target.Kind.Plural), target.Namespace, target.Name,
                target.Subresource);
            if (context.Subresource.Length > 0 && context.Resource.Subresource(context.Subresource) is null) throw ApiErrors.PathNotFound();
            if (request.Method == HttpMethod.Get) return Read(context, request.RequestUri.Query);
            var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
            log?.Invoke($"{request.Headers.UserAgent} {request.Method} {path}");
            var written = await WriteAsync(context, request, body);
            return Answer(request.Method == HttpMethod.Post ? HttpStatusCode.Created : HttpStatusCode.OK, written.Json);
        }
        catch (StatusException e)
        {
            log?.Invoke($"    {e.Code} {e.Message}");
            return Answer((HttpStatusCode)e.Code, e.ToUtf8Json());
        }
    }

    /// <summary>The names of the resources and subresources of a group version. Null for other paths.</summary>
    private static string? ResourceList(string path)
    {
        if (!Roots.Contains(path)) return null;
        var names = Roots[path].SelectMany(type => type.Subresources.Select(sub => $"{type.Plural}/{sub.Name}").Prepend(type.Plural));
        return JsonSerializer.Serialize(new { resources = names.Select(name => new { name }) });
    }

    private static HttpResponseMessage Answer(HttpStatusCode code, byte[] json) =>
        new(code) { Content = new ByteArrayContent(json) { Headers = { { "Content-Type", "application/json" } } } };

    private HttpResponseMessage Read(RequestContext c, string queryText)
    {
        if (c.Name.Length > 0)
        {
            var found = store.Get(c);
            return Answer(HttpStatusCode.OK, c.Subresource == "scale" ? ScaleOf(c, found).Json : found.Json);
        }

        var query = HttpUtility.ParseQueryString(queryText);
        var labels = Selector.Parse(query["labelSelector"]);
        if (query["watch"] is not null) return Watch(c, long.Parse(query["resourceVersion"]!, CultureInfo.InvariantCulture), Matches);
        var items = store.All(c.Resource).Range().Where(Matches).Select(o => Encoding.UTF8.GetString(o.Json));
        var list = $$"""{"metadata":{"resourceVersion":"{{store.Revision}}"},"items":[{{string.Join(',', items)}}]}""";
        return Answer(HttpStatusCode.OK, Encoding.UTF8.GetBytes(list));

        bool Matches(StoredObject o) => (c.Namespace.Length == 0 || o.Namespace == c.Namespace) && labels.Matches(o.Labels);
    }

    private HttpResponseMessage Watch(RequestContext c, long since, Func<StoredObject, bool> matches)
    {
        var pipe = new Pipe(new PipeOptions(readerScheduler: new InOrder(), pauseWriterThreshold: 0));
        _watches.Add(pipe.Writer);
        store.Watch(c.Resource, since, (type, o) =>
        {
            if (!matches(o)) return;
            Encoding.UTF8.GetBytes($$"""{"type":"{{type}}","object":""", pipe.Writer);
            pipe.Writer.Write(o.Json);
            pipe.Writer.Write("}\n"u8);
            _ = pipe.Writer.FlushAsync().AsTask();
        });
        return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(pipe.Reader.AsStream()) };
    }

    private async Task<ApiObject> WriteAsync(RequestContext c, HttpRequestMessage request, byte[] body)
    {
        switch (request.Method.Method)
        {
            case "POST" when c.Resource.Subresource(c.Subresource) is { Handler: { } handler } subresource:
                var handled = new SubresourceRequest(c, c.Resource, subresource, new DefaultHttpContext(), new ApiObject(body));
                return (await handler.HandleAsync(handled, CancellationToken.None)).Body!;
            case "POST":
                return await store.CreateAsync(c, new ApiObject(body));
            case "PUT" when c.Subresource == "scale":
                var scaled = store.Get(c);
                var scale = new ApiObject(body);
                ScaleView.Write(scale.As<Scale>(), scaled, c.Resource.Scale);
                scaled.Metadata.ResourceVersion = scale.Metadata.ResourceVersion;
                return ScaleOf(c, store.Update(c.For("update", c.Namespace, c.Name), _ => scaled));
            case "PUT":
                return store.Update(c, _ => new ApiObject(body));
            case "PATCH":
                var patch = PatchBody.Parse(request.Content!.Headers.ContentType!.MediaType!, body);
                return store.Update(c, old => new ApiObject(patch.Apply(old.Edit(), c.Resource.Schema)));
            default:
                return store.Delete(c, body.Length == 0 ? new DeleteOptions() : ApiJson.Deserialize<DeleteOptions>(body));
        }
    }

    private static ApiObject ScaleOf(RequestContext c, ApiObject o) => ApiObject.Of(ScaleView.Of(o, c.Resource.Scale));

    /// <summary>Wakes the watchers in the order of the writes, as a network does. A pipe's own scheduler runs the newest first.</summary>
    private sealed class InOrder : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state) =>
            System.Threading.ThreadPool.UnsafeQueueUserWorkItem(action, state, preferLocal: false);
    }
}
