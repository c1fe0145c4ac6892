using System.Globalization;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The query parameters of reads, as the client wrote them.</summary>
public sealed record ListQuery
{
    /// <summary>About as long as timers can run: 49 days.</summary>
    private const int LongestTimeoutSeconds = 49 * 24 * 60 * 60;

    public string LabelSelector { get; init; } = "";

    public string FieldSelector { get; init; } = "";

    public bool Watch { get; init; }

    public bool AllowWatchBookmarks { get; init; }

    public bool? SendInitialEvents { get; init; }

    /// <summary>Empty for the latest, <c>0</c> for any.</summary>
    public string ResourceVersion { get; init; } = "";

    public string ResourceVersionMatch { get; init; } = "";

    public int? TimeoutSeconds { get; init; }

    /// <summary>0 for no limit.</summary>
    public long Limit { get; init; }

    public string Continue { get; init; } = "";

    /// <summary>The resourceVersion as a revision; null if none was given.</summary>
    /// <exception cref="StatusException">It is not a number: 400 for a list, 500 for a watch.</exception>
    public long? Revision => ResourceVersion.Length == 0 ? null : ParseRevision(ResourceVersion, isList: !Watch);

    /// <summary>Whether the list must be of exactly that revision: if the client requests this, or requests a page.</summary>
    public bool IsExact => ResourceVersionMatch == "Exact" || (ResourceVersionMatch.Length == 0 && Limit > 0 && Revision > 0);

    /// <summary>Whether a watch begins with an event for each existing object.</summary>
    public bool ListsFirst => SendInitialEvents ?? (Revision is null or 0);

    /// <summary>The maximum number of objects in a page; 0 for no limit. A list at any revision is always returned completely.</summary>
    public long PageSize => ResourceVersion == "0" ? 0 : Limit;

    /// <exception cref="StatusException">It is not a number. As in Kubernetes, a list gets 400 and other requests get 500.</exception>
    public static long ParseRevision(string text, bool isList = false)
    {
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out long revision))
            return revision;
        string why = text.All(char.IsAsciiDigit) ? "value out of range" : "invalid syntax";
        string message = $"resourceVersion: Invalid value: \"{text}\": strconv.ParseUint: parsing \"{text}\": {why}";
        throw isList ? ApiErrors.BadRequest($"invalid resource version: {message}") : ApiErrors.Unclassified(message);
    }

    /// <exception cref="StatusException">400: a value is not valid.</exception>
    public static ListQuery Read(IQueryCollection query) => query.Count == 0 ? new() : new()
    {
        LabelSelector = Text(query, "labelSelector"),
        FieldSelector = Text(query, "fieldSelector"),
        Watch = Flag(query, "watch"),
        AllowWatchBookmarks = Flag(query, "allowWatchBookmarks"),
        SendInitialEvents = query.ContainsKey("sendInitialEvents") ? Flag(query, "sendInitialEvents") : null,
        ResourceVersion = Text(query, "resourceVersion"),
        ResourceVersionMatch = Text(query, "resourceVersionMatch"),
        TimeoutSeconds = Number(query, "timeoutSeconds") is { } seconds ? (int)Math.Clamp(seconds, 0, LongestTimeoutSeconds) : null,
        Limit = Number(query, "limit") ?? 0,
        Continue = Text(query, "continue"),
    };

    internal static string Text(IQueryCollection query, string name) => query.TryGetValue(name, out var v) ? v[0] ?? "" : "";

    /// <summary>As in Kubernetes, any value but <c>0</c> and <c>false</c> is true, even an empty one.</summary>
    internal static bool Flag(IQueryCollection query, string name) =>
        query.ContainsKey(name) && Text(query, name) is not "0" and var value && !value.Equals("false", StringComparison.OrdinalIgnoreCase);

    internal static long? Number(IQueryCollection query, string name)
    {
        string text = Text(query, name);
        if (text.Length == 0)
            return null;
        return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long n) ? n
            : throw ApiErrors.BadRequest($"strconv.ParseInt: parsing \"{text}\": invalid syntax");
    }
}
