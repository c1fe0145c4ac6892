using System.Net;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.Addons.Gateway.Passwords;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Routing;

/// <summary>The source ranges, passwords and login of a route.</summary>
/// <param name="Users">Null if the rules name no Secret, or one that cannot be used.</param>
/// <param name="EitherSuffices">Whether a client needs only one of an allowed address, a password and a login.</param>
internal sealed record AccessCheck(NginxAccess Rules, UserList? Users, string Realm, bool EitherSuffices, LoginSettings Login)
{
    /// <summary>Checks the address and the password, and sets the status of the response. As with ingress-nginx, the backend does not get
    /// the password.</summary>
    /// <returns>Whether the request may pass; null if the login decides.</returns>
    public bool? Admit(HttpContext http, IPAddress client)
    {
        var status = StatusFor(client, http.Request.Headers.Authorization.ToString());
        if (Rules.Secret is not null) http.Request.Headers.Remove("Authorization");
        if (status == StatusCodes.Status401Unauthorized) http.Response.Headers.WWWAuthenticate = $"Basic realm=\"{Escape(Realm)}\"";
        http.Response.StatusCode = status ?? StatusCodes.Status200OK;
        var passes = http.Response.StatusCode == StatusCodes.Status200OK;
        if (Rules.AuthUrl is null) return passes;

        var isDecided = EitherSuffices ? status == StatusCodes.Status200OK : !passes;
        return isDecided ? passes : null;
    }

    /// <summary>The server writes each character of a header as one byte.</summary>
    private static string Escape(string text) => string.Concat(Encoding.UTF8.GetBytes(text).Select(b => (char)b switch
    {
        '"' or '\\' => $"\\{(char)b}",
        < ' ' or '\x7f' => " ",
        var other => other.ToString(),
    }));

    /// <summary>Null if no range and no password applies to the client.</summary>
    private int? StatusFor(IPAddress client, string authorization)
    {
        var isAllowed = Rules.Denied.Any(range => range.Contains(client)) ? false : Rules.Allowed?.Any(range => range.Contains(client));
        if (isAllowed == false && (Rules.Secret is null || !EitherSuffices)) return StatusCodes.Status403Forbidden;
        if (isAllowed == true && (Rules.Secret is null || EitherSuffices)) return StatusCodes.Status200OK;
        if (Rules.Secret is null) return null;
        if (Users is null) return StatusCodes.Status503ServiceUnavailable;
        return Users.Admits(authorization) ? StatusCodes.Status200OK : StatusCodes.Status401Unauthorized;
    }
}
