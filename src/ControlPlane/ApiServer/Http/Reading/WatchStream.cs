using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>The frames of one watch connection. Objects are written as the cached bytes: nothing is encoded per watcher, unless it
/// requested a Table or only metadata.</summary>
internal sealed class WatchStream(ApiRequest request, ObjectForm form)
{
    private readonly PipeWriter _output = request.Http.Response.BodyWriter;
    private readonly ObjectWriter _writer = new(request.Resource, form, ObjectResponse.Include(request.Http), request.Context.Time);
    private bool _columnsSent;

    public bool IsOpen => !request.Aborted.IsCancellationRequested;

    /// <summary>The revision up to which the client has received all events.</summary>
    public long LastRevision { get; private set; }

    public void Begin()
    {
        HttpResponse response = request.Http.Response;
        response.StatusCode = StatusCodes.Status200OK;
        response.ContentType = "application/json";
        response.Headers.CacheControl = "no-cache, private";
    }

    public async ValueTask WriteAsync(WatchItem item)
    {
        if (item.Type == WatchItemType.Bookmark)
        {
            WriteBookmark(item.Revision, initialEventsEnd: false);
            return;
        }
        StoredObject served = await request.Resource.ToServedAsync(item.Object!, request.Aborted);
        served = request.Projection?.Of(served) ?? served;
        _output.Write(Prefix(item.Type));
        if (form == ObjectForm.Full)
            await BodySender.WriteAsync(request.Http, served.Json);
        else
            _writer.WriteObject(_output, served.Json, withColumns: !_columnsSent);
        _columnsSent = true;
        _output.Write("}\n"u8);
        LastRevision = Math.Max(LastRevision, item.Revision);
        if (_output.UnflushedBytes >= BodySender.PieceBytes)
            await FlushAsync();
    }

    public void WriteBookmark(long revision, bool initialEventsEnd)
    {
        if (revision == 0)
            return;
        LastRevision = Math.Max(LastRevision, revision);
        string annotations = initialEventsEnd ? ",\"annotations\":{\"k8s.io/initial-events-end\":\"true\"}" : "";
        string kind = form == ObjectForm.PartialMetadata ? "PartialObjectMetadata" : request.Resource.Kind;
        string version = form == ObjectForm.PartialMetadata ? "meta.k8s.io/v1" : request.Resource.GroupVersion;
        string frame = string.Create(
            CultureInfo.InvariantCulture,
            $"{{\"type\":\"BOOKMARK\",\"object\":{{\"kind\":\"{kind}\",\"apiVersion\":\"{version}\",\"metadata\":{{\"resourceVersion\":\"{revision}\",\"creationTimestamp\":null{annotations}}}}}}}\n");
        _output.Write(Encoding.UTF8.GetBytes(frame));
    }

    public void WriteError(StatusException error)
    {
        _output.Write("{\"type\":\"ERROR\",\"object\":"u8);
        _output.Write(error.ToUtf8Json());
        _output.Write("}\n"u8);
    }

    public async ValueTask FlushAsync()
    {
        if (IsOpen)
            await BodySender.FlushAsync(request.Http);
    }

    private static ReadOnlySpan<byte> Prefix(WatchItemType type) => type switch
    {
        WatchItemType.Added => "{\"type\":\"ADDED\",\"object\":"u8,
        WatchItemType.Modified => "{\"type\":\"MODIFIED\",\"object\":"u8,
        _ => "{\"type\":\"DELETED\",\"object\":"u8,
    };
}
