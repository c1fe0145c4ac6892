using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Authorization;

/// <summary>Impersonation with the <c>Impersonate-*</c> headers. The first <see cref="ImpersonationMode"/> that allows it decides.
/// </summary>
public sealed class Impersonation(IAuthorizer authorizer)
{
    private const string UserHeader = "Impersonate-User";
    private const string GroupHeader = "Impersonate-Group";
    private const string UidHeader = "Impersonate-Uid";
    private const string ExtraPrefix = "Impersonate-Extra-";

    /// <summary>Whether the verbs of the gate <c>ConstrainedImpersonation</c> count, and not only <c>impersonate</c>.</summary>
    public bool HasConstraints { get; init; } = true;

    public static bool IsRequested(HttpRequest request) => request.Headers.ContainsKey(UserHeader);

    /// <summary>The user to continue as: <paramref name="user"/> if no other is requested.</summary>
    /// <exception cref="StatusException">403: the caller may not impersonate; 400: groups or extras without a user.</exception>
    public async ValueTask<UserInfo> ResolveAsync(HttpContext http, UserInfo user, CancellationToken cancellationToken)
    {
        if (WantedUser(http.Request.Headers) is not { } wanted) return user;
        var request = RequestAttributes.Of(http.Request, user);
        StatusException? firstRefusal = null;
        foreach (var mode in HasConstraints ? ImpersonationMode.For(wanted, user) : [ImpersonationMode.Legacy])
        {
            var refusal = await mode.CheckAsync(authorizer, request, wanted, cancellationToken);
            if (refusal is null)
            {
                http.Features.Set(mode); // for the audit log
                return wanted with { Groups = mode.GroupsOf(wanted) };
            }

            firstRefusal ??= refusal;
        }

        throw firstRefusal!;
    }

    private static UserInfo? WantedUser(IHeaderDictionary headers)
    {
        var name = headers[UserHeader].ToString();
        var groups = headers[GroupHeader].OfType<string>().Where(g => g.Length > 0).ToList();
        var uid = headers[UidHeader].ToString();
        var extra = Extra(headers);
        if (name.Length > 0) return new UserInfo { Name = name, Uid = uid, Groups = groups, Extra = extra };
        if (groups.Count == 0 && uid.Length == 0 && extra.Count == 0) return null;
        throw ApiErrors.BadRequest("requested attributes without impersonating a user");
    }

    private static Dictionary<string, IReadOnlyList<string>> Extra(IHeaderDictionary headers)
    {
        var extra = new Dictionary<string, IReadOnlyList<string>>(StringComparer.Ordinal);
        foreach (var (name, values) in headers)
        {
            if (name.StartsWith(ExtraPrefix, StringComparison.OrdinalIgnoreCase))
                extra[Uri.UnescapeDataString(name[ExtraPrefix.Length..].ToLowerInvariant())] = [.. values.OfType<string>()];
        }

        return extra;
    }
}
