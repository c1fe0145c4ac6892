using System.Buffers.Text;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Formats;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The revision and key at which a limited list continues. Opaque to clients; the format is that of Kubernetes.</summary>
/// <param name="Revision">Negative for the latest revision: the list becomes inconsistent, which the client has accepted.</param>
/// <param name="Start">A key relative to the namespace of the request, if it has one, so that a token cannot select another
/// namespace.</param>
public readonly record struct ContinueToken(long Revision, string Start)
{
    private static readonly System.Buffers.SearchValues<char> Alphabet =
        System.Buffers.SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_");

    public string Encode()
    {
        var json = new JsonObject { ["v"] = "meta.k8s.io/v1", ["rv"] = Revision, ["start"] = Start };
        return Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json.ToJsonString()));
    }

    /// <exception cref="StatusException">400: the token is not valid.</exception>
    public static ContinueToken Decode(string text)
    {
        try
        {
            JsonNode? json = JsonTree.Parse(Base64Url.DecodeFromChars(text));
            if ((string?)json?["v"] is var version and not "meta.k8s.io/v1")
                throw Refuse($": server does not recognize this encoded version {version}");
            if ((long?)json!["rv"] is not { } revision || revision == 0)
                throw Refuse(": incorrect encoded start resourceVersion (version meta.k8s.io/v1)");
            if ((string?)json["start"] is not { Length: > 0 } start)
                throw Refuse(": encoded start key empty (version meta.k8s.io/v1)");
            return new ContinueToken(revision, start);
        }
        catch (FormatException e)
        {
            int at = text.AsSpan().IndexOfAnyExcept(Alphabet);
            throw Refuse($": illegal base64 data at input byte {(at < 0 ? text.Length - 1 : at)}", e);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            throw Refuse($": {e.Message}", e);
        }
    }

    private static StatusException Refuse(string why, Exception? inner = null) =>
        ApiErrors.BadRequest($"invalid continue token: continue key is not valid{why}", inner);
}
