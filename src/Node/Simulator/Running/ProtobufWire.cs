using System.Net.Http.Headers;
using System.Text.Json;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Protobuf;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Formats;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Makes a client speak protobuf to the API server, as a kubelet does. The client itself still sees JSON. Patches stay JSON,
/// which is their only encoding.</summary>
internal sealed class ProtobufWire(HttpMessageHandler connections) : DelegatingHandler(connections)
{
    private const string Json = "application/json";

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Remove("Accept");
        request.Headers.TryAddWithoutValidation("Accept", $"{ProtobufBody.MediaType},{Json}");
        if (request.Content is { Headers.ContentType.MediaType: Json } sent)
            request.Content = Content(Encode(await sent.ReadAsByteArrayAsync(cancellationToken)), ProtobufBody.MediaType);
        var response = await base.SendAsync(request, cancellationToken);
        if (response.Content.Headers.ContentType is not { MediaType: ProtobufBody.MediaType } type) return response;
        if (type.Parameters.Any(parameter => parameter.Name == "stream"))
        {
            response.Content = new StreamContent(new ProtobufWatch(await response.Content.ReadAsStreamAsync(cancellationToken)));
            return response;
        }

        using var received = response.Content;
        response.Content = Content(Decode(await received.ReadAsByteArrayAsync(cancellationToken)), Json);
        return response;
    }

    private static ReadOnlyMemoryContent Content(ReadOnlyMemory<byte> body, string mediaType) =>
        new(body) { Headers = { ContentType = new MediaTypeHeaderValue(mediaType) } };

    private static ReadOnlyMemory<byte> Encode(byte[] json)
    {
        using var document = JsonDocument.Parse(json, ApiJson.ReadingDocuments);
        var (apiVersion, kind) = (document.RootElement.GetProperty("apiVersion"), document.RootElement.GetProperty("kind"));
        var form = kind.ValueEquals(nameof(DeleteOptions))
            ? ProtobufForm.DeleteOptions
            : ProtobufForm.Of(BuiltInResources.ForKind(apiVersion.GetString()!, kind.GetString()!)!.Schema!);
        return form.Encode(json);
    }

    private static byte[] Decode(byte[] body)
    {
        try
        {
            using var text = JsonBuffer.Of(ProtobufResponse.Read(body));
            return text.Written.ToArray();
        }
        catch (DecodeException e)
        {
            throw new HttpRequestException(HttpRequestError.InvalidResponse, e.Message, e);
        }
    }
}
