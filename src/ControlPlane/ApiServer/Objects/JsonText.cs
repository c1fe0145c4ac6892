using System.Text.Encodings.Web;
using System.Text.Json;
using MiniKube.Machinery.Api;

namespace MiniKube.ControlPlane.ApiServer.Objects;

/// <summary>Options for writing JSON with only the escapes that JSON requires.</summary>
public static class JsonText
{
    public static readonly JsonWriterOptions Compact = JsonBuffer.Options;

    public static readonly JsonWriterOptions Indented = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Indented = true,
        NewLine = "\n",
        IndentSize = 2,
    };
}
