using System.Buffers;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Estimates what a request costs: a list by the number of its objects, a request for one object by its size, a write by the
/// number of watches that receive it.</summary>
public sealed class RequestCosts(CacheSet caches)
{
    private const int ObjectsPerSeat = 100;
    private const int BytesPerSeat = 16 * 1024;
    private const int MostSeats = 10;

    /// <summary>Counting stops here, because this many values already take <see cref="MostSeats"/>.</summary>
    private const int MostValues = 15_000;

    /// <summary>The time that a seat is in use to send one event to ten watches.</summary>
    private static readonly TimeSpan EventWork = TimeSpan.FromMilliseconds(5);
    private const int WatchesPerSeat = 10;

    /// <summary>YAML separates values by lines. These are the last bytes of its line breaks: LF, CR, U+0085, U+2028 and U+2029.</summary>
    private static readonly SearchValues<byte> LineEnds = SearchValues.Create(0x0A, 0x0D, 0x85, 0xA8, 0xA9);

    public int SeatsOf(HttpRequest request, RequestContext c, byte[] body)
    {
        if (MayExpand(request.ContentType, body))
            return MostSeats;
        if (c.Resource.Virtual is not null)
            return SeatsOfObject(body.Length);
        if (c.Verb == "deletecollection")
            return MostSeats; // it works on several objects at a time
        ListQuery? query = c.Verb is "list" or "watch" ? ListQuery.Read(request.Query) : null;
        string name = query is null ? c.Name : OnlyName(c, query);
        if (query is null || name.Length > 0 || (c.Verb == "watch" && !query.ListsFirst))
        {
            StoredObject? stored = name.Length == 0 ? null : caches.For(c.Resource).Peek(c.Namespace, name);
            return SeatsOfObject(Math.Max(SizeWithDefaults(c, request.ContentType, body), stored?.WeightedSize ?? 0));
        }
        int count = caches.For(c.Resource).Count;
        // With a selector, all objects may have to be searched to fill one page.
        if (c.Verb == "list" && query is { PageSize: > 0, LabelSelector: "", FieldSelector: "" })
            count = (int)Math.Min(count, query.PageSize);
        return Math.Clamp((count + ObjectsPerSeat - 1) / ObjectsPerSeat, 1, MostSeats);
    }

    /// <summary>The name of the only object that a list or watch can return; empty if there can be several, or if the
    /// whole collection may have to be read from the store.</summary>
    private static string OnlyName(RequestContext c, ListQuery query) =>
        (c.Resource.Namespaced && c.Namespace.Length == 0) || query.IsExact || query.Continue.Length > 0
            ? ""
            : FieldSelector.RequiredValue(query.FieldSelector, "metadata.name") ?? "";

    private static int SizeWithDefaults(RequestContext c, string? contentType, ReadOnlySpan<byte> body)
    {
        ResourceDescriptor resource = c.Resource;
        long values = Math.Max(ObjectWeight.ValuesIn(body), body.CountAny(LineEnds));
        // One line can open many block lists. Most applies are JSON, which has none.
        if (body is not [(byte)'{', ..] && IsYaml(contentType))
            values = Math.Max(values, body.Count("- "u8) + body.Count("-\t"u8));
        if (ProtobufBody.HasPrefix(body))
            values = Math.Max(values, ValuesInProtobuf(c, body));
        if (values > 0 && resource.IsCustom)
            values = (values * resource.Schema.DefaultGrowth) + resource.Schema.DefaultValues;
        return ObjectWeight.SizeOf(body.Length, values);
    }

    /// <summary>Other bodies may be of another kind. They are small, so it is enough to assume two bytes for each value.</summary>
    private static int ValuesInProtobuf(RequestContext c, ReadOnlySpan<byte> body) =>
        c is { Verb: "create" or "update", Subresource: "" or "status" }
            ? ProtobufValues.InBody(body, c.Resource.Schema, MostValues)
            : body.Length / 2;

    /// <summary>However small a request is, it may parse and copy the whole object, which then takes fifty times its size.</summary>
    internal static int SeatsOfObject(int bytes) => Math.Min(1 + (bytes / BytesPerSeat), MostSeats);

    /// <summary>Whether a small body may become a large object: YAML with aliases, or a JSON patch that copies.</summary>
    internal static bool MayExpand(string? contentType, ReadOnlySpan<byte> body)
    {
        if (IsYaml(contentType))
            return body.Contains((byte)'&') && body.Contains((byte)'*');
        return contentType?.Contains("json-patch", StringComparison.OrdinalIgnoreCase) == true
            && (body.IndexOf("copy"u8) >= 0 || body.IndexOf("\\u"u8) >= 0);
    }

    private static bool IsYaml(string? contentType) => contentType?.Contains("yaml", StringComparison.OrdinalIgnoreCase) == true;

    public TimeSpan ExtraWorkOf(RequestContext c) => RequestVerbs.IsWrite(c.Verb) && c.Resource.Virtual is null
        ? EventWork * Math.Min(caches.For(c.Resource).WatcherCount / WatchesPerSeat, MostSeats)
        : TimeSpan.Zero;
}
