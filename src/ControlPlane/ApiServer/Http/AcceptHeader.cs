using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Http;

/// <summary>The negotiated response format.</summary>
public readonly record struct ResponseFormat(bool Yaml, ObjectForm Form, bool Pretty, bool Protobuf = false)
{
    /// <summary>Whether a Table or metadata has the version <c>v1beta1</c>, which old clients request. It has the same members.</summary>
    public bool IsBeta { get; init; }

    public string MetaVersion => IsBeta ? "meta.k8s.io/v1beta1" : "meta.k8s.io/v1";

    public string ContentType => Protobuf ? ProtobufBody.MediaType : Yaml ? "application/yaml" : "application/json";
}

/// <summary>Negotiates the format from the Accept header: by weight, then by order; the first that this server supports wins.</summary>
public static class AcceptHeader
{
    /// <summary>The media types of a resource, for the message of a 406.</summary>
    public static string[] Served(bool protobuf) =>
        protobuf ? ["application/json", "application/yaml", ProtobufBody.MediaType] : ["application/json", "application/yaml"];

    /// <param name="forms">Whether forms other than the full object are available.</param>
    /// <param name="protobuf">Whether the full object has a protobuf form. Its metadata always has one, a Table never.</param>
    /// <returns>Null if nothing the client accepts can be served.</returns>
    public static ResponseFormat? Negotiate(string? accept, bool pretty, bool forms, bool protobuf = false)
    {
        if (string.IsNullOrEmpty(accept) || accept is "*/*" or "application/json" or "application/json, */*")
            return new ResponseFormat(false, ObjectForm.Full, pretty);
        if (protobuf && accept is $"{ProtobufBody.MediaType},application/json" or $"{ProtobufBody.MediaType}, */*") // those of client-go
            return new ResponseFormat(false, ObjectForm.Full, false, Protobuf: true);
        foreach (Clause clause in Clauses(accept))
            if (Match(clause, pretty, forms) is { } format
                && (!format.Protobuf || format.Form == ObjectForm.PartialMetadata || (protobuf && format.Form == ObjectForm.Full)))
                return format;
        return null;
    }

    /// <summary>Media type and parameters of one clause.</summary>
    public sealed record Clause(string Type, string As, string Group, string Version, double Weight);

    public static IEnumerable<Clause> Clauses(string accept) =>
        accept.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(Parse)
            .Where(c => c.Weight > 0)
            .OrderByDescending(c => c.Weight);

    private static Clause Parse(string text)
    {
        string[] parts = text.Split(';', StringSplitOptions.TrimEntries);
        var clause = new Clause(parts[0].ToLowerInvariant(), "", "", "", 1);
        foreach (string part in parts.AsSpan(1))
        {
            int equals = part.IndexOf('=', StringComparison.Ordinal);
            if (equals < 0)
                continue;
            string value = part[(equals + 1)..].Trim('"');
            clause = part[..equals] switch
            {
                "as" => clause with { As = value },
                "g" => clause with { Group = value },
                "v" => clause with { Version = value },
                "q" when double.TryParse(value, CultureInfo.InvariantCulture, out double q) => clause with { Weight = q },
                _ => clause,
            };
        }
        return clause;
    }

    private static ResponseFormat? Match(Clause clause, bool pretty, bool forms)
    {
        bool yaml = clause.Type is "application/yaml";
        bool protobuf = clause.Type is ProtobufBody.MediaType;
        if (!yaml && !protobuf && clause.Type is not ("application/json" or "*/*" or "application/*"))
            return null;
        bool isBeta = clause.Version == "v1beta1" && !protobuf;
        bool isServed = forms && clause.Group == "meta.k8s.io" && (isBeta || clause.Version == "v1");
        ObjectForm? form = clause.As switch
        {
            "" => ObjectForm.Full,
            "Table" when isServed => ObjectForm.Table,
            "PartialObjectMetadata" or "PartialObjectMetadataList" when isServed => ObjectForm.PartialMetadata,
            _ => null,
        };
        return form is { } f ? new ResponseFormat(yaml, f, pretty && !protobuf, protobuf) { IsBeta = isBeta } : null;
    }
}
