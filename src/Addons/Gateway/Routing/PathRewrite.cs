using System.Text.RegularExpressions;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>The <c>rewrite-target</c> of ingress-nginx. It replaces the whole path, and can name groups as <c>$1</c> to <c>$9</c>.
/// </summary>
internal sealed partial record PathRewrite(Regex Expression, string Template)
{
    public bool IsRedirect => Template.Split("://") is ["http" or "https", _, ..];

    /// <summary>Whether the template has none of NGINX's other variables.</summary>
    public static bool IsSupported(string template) => !Group().Replace(template, "").Contains('$', StringComparison.Ordinal);

    /// <summary>The query of the request follows that of the template, unless the template ends with a question mark.</summary>
    /// <param name="query">Empty, or with its question mark.</param>
    public string Apply(string path, string query)
    {
        var groups = Expression.Match(path).Groups;
        var target = UrlPath.Escape(Group().Replace(Template, found => groups[found.Groups["number"].Value[0] - '0'].Value));
        if (!IsRedirect && !target.StartsWith('/')) target = "/" + target;
        if (target.EndsWith('?')) return target[..^1];
        return query.Length > 0 && target.Contains('?', StringComparison.Ordinal) ? $"{target}&{query[1..]}" : target + query;
    }

    [GeneratedRegex(@"\$(?<number>[1-9])|\$\{(?<number>[1-9])\}")]
    private static partial Regex Group();
}
