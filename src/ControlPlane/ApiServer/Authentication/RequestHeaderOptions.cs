using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>How a proxy in front of the API server says who the user is.</summary>
public sealed record RequestHeaderOptions
{
    [Flag("requestheader-client-ca-file",
        "Root certificate bundle to use to verify client certificates on incoming requests before trusting usernames in headers specified by --requestheader-username-headers.")]
    public string ClientCaFile { get; init; } = "";

    [Flag("requestheader-allowed-names",
        "List of client certificate common names to allow to provide usernames in headers specified by --requestheader-username-headers. If empty, any client certificate validated by the authorities in --requestheader-client-ca-file is allowed.")]
    public string[] AllowedNames { get; init; } = [];

    [Flag("requestheader-username-headers", "List of request headers to inspect for usernames. X-Remote-User is common.")]
    public string[] UsernameHeaders { get; init; } = ["X-Remote-User"];

    [Flag("requestheader-uid-headers", "List of request headers to inspect for UIDs. X-Remote-Uid is suggested.")]
    public string[] UidHeaders { get; init; } = ["X-Remote-Uid"];

    [Flag("requestheader-group-headers", "List of request headers to inspect for groups. X-Remote-Group is suggested.")]
    public string[] GroupHeaders { get; init; } = ["X-Remote-Group"];

    [Flag("requestheader-extra-headers-prefix", "List of request header prefixes to inspect. X-Remote-Extra- is suggested.")]
    public string[] ExtraHeaderPrefixes { get; init; } = ["X-Remote-Extra-"];

    /// <summary>Whether the header says who the user is. Headers are compared as servers do that convert them to variables, which makes
    /// hyphens of underscores.</summary>
    public bool IsIdentity(string header)
    {
        string name = header.Replace('_', '-');
        foreach (string prefix in ExtraHeaderPrefixes)
            if (name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
                return true;
        return IsIn(UsernameHeaders) || IsIn(UidHeaders) || IsIn(GroupHeaders);

        bool IsIn(string[] headers)
        {
            foreach (string known in headers)
                if (name.Equals(known, StringComparison.OrdinalIgnoreCase))
                    return true;
            return false;
        }
    }
}
