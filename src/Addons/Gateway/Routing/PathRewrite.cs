using System.Text.RegularExpressions;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>The <c>rewrite-target</c> of ingress-nginx. It replaces the whole path, and can name groups as <c>$1</c> to <c>$9</c>.
/// </summary>
internal sealed record PathRewrite(Regex Expression, string Template)
{
    public bool IsRedirect => Template.Split("://") is ["http" or "https", _, ..];

    /// <summary>The query of the request follows that of the template, unless the template ends with a question mark.</summary>
    /// <param name="query">Empty, or with its question mark.</param>
    public string Apply(string path, string query)
    {
        var groups = Expression.Match(path).Groups;
        var filled = IngressSettings.RewriteGroup.Replace(Template, found => groups[found.Groups["number"].Value[0] - '0'].Value);
        var target = UrlPath.Escape(filled);
        if (!IsRedirect && !target.StartsWith('/')) target = "/" + target;
        if (target.EndsWith('?')) return target[..^1];
        return query.Length > 0 && target.Contains('?', StringComparison.Ordinal) ? $"{target}&{query[1..]}" : target + query;
    }
}
