using System.Security.Cryptography;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authentication;

/// <summary>Authenticates nodes that join with a bootstrap token.</summary>
/// <param name="own">The audiences of the API server. The tokens are valid for no others.</param>
public sealed class BootstrapTokens(IObjectReader objects, IReadOnlyList<string> own, TimeProvider time) : ITokenAuthenticator
{
    private const string Group = "system:bootstrappers";

    public async ValueTask<TokenResult> AuthenticateTokenAsync(string token, IReadOnlyList<string> audiences,
        CancellationToken cancellationToken)
    {
        if (!IsShaped(token)) return TokenResult.None;
        var id = token[..6];
        var stored = await objects.FindAsync(objects.Resource("", "secrets"), BootstrapToken.Namespace, BootstrapToken.NamePrefix + id,
            cancellationToken);
        if (stored is null) return TokenResult.None;
        if (BootstrapToken.Of(stored.As<Secret>()) is not { } known || !SameSecret(known.SecretPart, token[7..]))
            return TokenResult.Failure("bootstrap token is not valid");
        if (known.IsExpired(time.GetUtcNow())) return TokenResult.Failure("bootstrap token has expired");
        if (!known.IsFor(BootstrapToken.Authentication)) return TokenResult.Failure("bootstrap token is not for authentication");
        var user = new UserInfo { Name = $"system:bootstrap:{id}", Groups = [Group, .. known.ExtraGroups] };
        return TokenResult.Success(user, own).For(audiences);
    }

    private static bool IsShaped(string token) =>
        token.Length == 23 && token[6] == '.' && token.All(c => c == '.' || char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c))
            && token.Count(c => c == '.') == 1;

    private static bool SameSecret(string stored, string given) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(stored), Encoding.UTF8.GetBytes(given));
}
