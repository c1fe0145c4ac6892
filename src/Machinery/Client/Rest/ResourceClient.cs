using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>The verbs of one resource. Every method throws <c>StatusException</c> if the server refuses the request, and
/// <see cref="HttpRequestException"/> if no server can be reached. A null namespace means all namespaces, or a cluster-scoped
/// resource.</summary>
public sealed class ResourceClient<T>
    where T : class, IKubeObject
{
    private const string Json = "application/json";
    private readonly RawClient _raw;
    private readonly ObjectFormat<T> _format;

    internal ResourceClient(RawClient raw, ResourceType type, ObjectFormat<T> format) => (_raw, Type, _format) = (raw, type, format);

    public ResourceType Type { get; }

    /// <summary>A client that converts each object as soon as it has been read, so that a list never holds the whole objects.</summary>
    public ResourceClient<TKept> Keeping<TKept>(Func<T, TKept> convert)
        where TKept : class, IKubeObject => new(_raw, Type, new ObjectFormat<TKept>(json => convert(_format.Decode(json)), _format.Form));

    /// <summary>A client that shows each item of a list while the list arrives, so that the caller can end it with an exception.</summary>
    /// <param name="listed">Gets the item, or null if it cannot be decoded, and the length of its text.</param>
    public ResourceClient<T> Observing(Action<T?, int> listed) => new(_raw, Type, _format with { Listed = listed });

    /// <summary>A client whose lists return no items and log only the first unreadable one. Use it with <see cref="Observing"/>.</summary>
    public ResourceClient<T> Discarding() => new(_raw, Type, _format with { DiscardsItems = true });

    /// <summary>A client whose lists and watches return only the identity of an object that cannot be decoded, if it has a uid.</summary>
    /// <param name="kept">Called for each such object. The client does not log it.</param>
    public ResourceClient<T> KeepingUnreadable(Action<UnreadableObject> kept) => new(_raw, Type, _format with { KeptUnreadable = kept });

    public Task<T> GetAsync(string? ns, string name, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, Type.Path(ns, name), default, null, cancellationToken);

    /// <summary>A get with <see cref="ListOptions.SkipConversion"/>.</summary>
    public Task<T> GetUnconvertedAsync(string? ns, string name, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Get, Type.Path(ns, name) + "?skipConversion=true", default, null, cancellationToken);

    /// <summary>A get that fails if the server answers with a warning, as ours does when the store cannot confirm its cache.</summary>
    internal async Task<T> GetConfirmedAsync(string? ns, string name, CancellationToken cancellationToken)
    {
        var response = await _raw.SendAsync(HttpMethod.Get, Type.Path(ns, name), default, null, _format.Accept, cancellationToken);
        return response.EnsureSuccess().Headers.TryGetValues("Warning", out var warnings)
            ? throw ApiErrors.ServiceUnavailable(string.Join("; ", warnings))
            : _format.Decode(response.Body);
    }

    /// <summary>The object, or null if it does not exist.</summary>
    public async Task<T?> FindAsync(string? ns, string name, CancellationToken cancellationToken)
    {
        try
        {
            return await GetAsync(ns, name, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return null;
        }
    }

    /// <summary>The list is decoded while it arrives. Objects that cannot be decoded are left out and logged.</summary>
    public async Task<ListResult<T>> ListAsync(string? ns, ListOptions? options, CancellationToken cancellationToken)
    {
        using var stream = await _raw.StreamAsync(HttpMethod.Get, Type.Path(ns) + QueryText.Of(options, watch: false), _format.AcceptList,
            cancellationToken);
        var list = await new ListReader<T>(_format).ReadAsync(buffer => _raw.ReadAsync(stream, buffer, cancellationToken));
        foreach (var unreadable in list.Unreadable) Report(unreadable);
        return list;
    }

    /// <summary>Events after <see cref="ListOptions.ResourceVersion"/>, in order, until the server ends the watch. An ERROR event throws
    /// <c>StatusException</c>, a broken connection <see cref="HttpRequestException"/> or <see cref="IOException"/>.</summary>
    public async IAsyncEnumerable<WatchEvent<T>> WatchAsync(string? ns, ListOptions options,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var stream = await _raw.StreamAsync(HttpMethod.Get, Type.Path(ns) + QueryText.Of(options, watch: true), _format.Accept,
            cancellationToken);
        await foreach (var change in WatchReader.ReadAsync(stream.Body, _format, Report, cancellationToken)) yield return change;
    }

    public Task<T> CreateAsync(T obj, CancellationToken cancellationToken) => CreateAsync(obj, null, cancellationToken);

    public Task<T> CreateAsync(T obj, WriteOptions? options, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, Type.Path(obj.Metadata?.Namespace) + QueryText.Of(options), Body(obj), Json, cancellationToken);

    /// <summary>Replaces the object; a resourceVersion in it makes the write conditional.</summary>
    public Task<T> UpdateAsync(T obj, CancellationToken cancellationToken) => UpdateAsync(obj, null, cancellationToken);

    public Task<T> UpdateAsync(T obj, WriteOptions? options, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Put, Type.Path(obj.Metadata?.Namespace, obj.Name) + QueryText.Of(options), Body(obj), Json, cancellationToken);

    public Task<T> UpdateStatusAsync(T obj, CancellationToken cancellationToken) =>
        UpdateSubresourceAsync(obj, "status", cancellationToken);

    /// <summary>Updates the status without decoding the response, for a caller whose watch brings the same object.</summary>
    public Task WriteStatusAsync(T obj, CancellationToken cancellationToken) =>
        SendRawAsync(HttpMethod.Put, Type.Path(obj.Metadata?.Namespace, obj.Name, "status"), Body(obj), Json, null, cancellationToken);

    /// <summary>Replaces the part of the object that a subresource such as <c>approval</c> is for.</summary>
    public Task<T> UpdateSubresourceAsync(T obj, string subresource, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Put, Type.Path(obj.Metadata?.Namespace, obj.Name, subresource), Body(obj), Json, cancellationToken);

    public Task<T> PatchAsync(string? ns, string name, PatchKind kind, JsonObject patch, string? subresource,
        CancellationToken cancellationToken) =>
            PatchAsync(ns, name, kind, Encoding.UTF8.GetBytes(patch.ToJsonString()), subresource, null, cancellationToken);

    public Task<T> PatchAsync(string? ns, string name, PatchKind kind, ReadOnlyMemory<byte> body, string? subresource,
        CancellationToken cancellationToken) =>
            PatchAsync(ns, name, kind, body, subresource, null, cancellationToken);

    public Task<T> PatchAsync(string? ns, string name, PatchKind kind, ReadOnlyMemory<byte> body, string? subresource,
        WriteOptions? options, CancellationToken cancellationToken) =>
            SendAsync(HttpMethod.Patch, Type.Path(ns, name, subresource) + QueryText.Of(options), body, PatchType(kind), cancellationToken);

    /// <summary>Creates an object without decoding the response.</summary>
    internal Task SendCreateAsync(T obj, CancellationToken cancellationToken) =>
        SendRawAsync(HttpMethod.Post, Type.Path(obj.Metadata?.Namespace), Body(obj), Json, null, cancellationToken);

    /// <summary>Patches an object without decoding the response.</summary>
    internal Task SendPatchAsync(string? ns, string name, PatchKind kind, ReadOnlyMemory<byte> body, CancellationToken cancellationToken) =>
        SendRawAsync(HttpMethod.Patch, Type.Path(ns, name), body, PatchType(kind), null, cancellationToken);

    public Task DeleteAsync(string? ns, string name, DeleteOptions? options, CancellationToken cancellationToken) =>
        SendRawAsync(HttpMethod.Delete, Type.Path(ns, name), Body(options), Json, null, cancellationToken);

    /// <summary>Does not read a successful response, which lists all deleted objects.</summary>
    public async Task DeleteCollectionAsync(string? ns, ListOptions? selection, DeleteOptions? options, CancellationToken cancellationToken)
    {
        var path = Type.Path(ns) + QueryText.Of(selection, watch: false);
        var request = new TransportRequest(HttpMethod.Delete, path) { Body = Body(options), ContentType = Json };
        (await _raw.StreamAsync(request, cancellationToken)).Dispose();
    }

    /// <summary>Posts to a subresource such as <c>pods/binding</c> or <c>pods/eviction</c>, and ignores the answer.</summary>
    public Task PostSubresourceAsync<TBody>(string? ns, string name, string subresource, TBody body, CancellationToken cancellationToken)
        where TBody : class =>
            SendRawAsync(HttpMethod.Post, Type.Path(ns, name, subresource), ApiJson.Serialize(body), Json, null, cancellationToken);

    /// <summary>Posts to a subresource that answers with the same type, such as <c>serviceaccounts/token</c>.</summary>
    public async Task<TBody> CreateSubresourceAsync<TBody>(string? ns, string name, string subresource, TBody body,
        CancellationToken cancellationToken)
        where TBody : class =>
        ApiJson.Deserialize<TBody>(
            await SendRawAsync(HttpMethod.Post, Type.Path(ns, name, subresource), ApiJson.Serialize(body), Json, null, cancellationToken));

    private async Task<T> SendAsync(HttpMethod method, string path, ReadOnlyMemory<byte> body, string? contentType,
        CancellationToken cancellationToken)
    {
        var obj = _format.Decode(await SendRawAsync(method, path, body, contentType, _format.Accept, cancellationToken));
        if (method != HttpMethod.Get) _raw.Written?.Invoke(Type, obj);
        return obj;
    }

    private async Task<byte[]> SendRawAsync(HttpMethod method, string path, ReadOnlyMemory<byte> body, string? contentType, string? accept,
        CancellationToken cancellationToken) =>
            (await _raw.SendAsync(method, path, body, contentType, accept, cancellationToken)).EnsureSuccess().Body;

    private void Report(UnreadableObject unreadable) => _raw.Report(Type.Kind, unreadable);

    private ReadOnlyMemory<byte> Body(T obj)
    {
        // Objects from a list have no kind of their own, but the server requires one.
        if (obj.Kind is { Length: > 0 } && obj.ApiVersion is { Length: > 0 }) return ApiJson.Serialize(obj);
        return TypedBody.Serialize(obj, Type);
    }

    private static byte[] Body(DeleteOptions? options) =>
        ApiJson.Serialize((options ?? new DeleteOptions()) with { Kind = "DeleteOptions", ApiVersion = "v1" });

    private static string PatchType(PatchKind kind) => kind switch
    {
        PatchKind.Json => "application/json-patch+json",
        PatchKind.Merge => "application/merge-patch+json",
        PatchKind.StrategicMerge => "application/strategic-merge-patch+json",
        _ => "application/apply-patch+yaml",
    };
}
