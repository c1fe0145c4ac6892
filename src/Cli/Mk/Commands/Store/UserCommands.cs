using System.CommandLine;
using System.Text;
using Authpb;
using Etcdserverpb;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.StoreAccess;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary><c>mk store user …</c> and <c>mk store auth …</c>.</summary>
internal static class UserCommands
{
    public static Command Users()
    {
        var (name, role) = (new Argument<string>("NAME"), new Argument<string>("ROLE"));
        var password = new Option<string?>("--password")
        {
            Description = "password of the user (default read from standard input)",
            HelpName = "TEXT",
        };
        var none = new Option<bool>("--no-password") { Description = "create a user without a password, who authenticates by certificate" };
        return new Command("user", "Manage the users of the store")
        {
            Act(new Command("list", "List all users"),
                async (c, _, ct) => string.Join('\n', (await c.UserListAsync(new AuthUserListRequest(), cancellationToken: ct)).Users)),
            Act(new Command("show", "Print the roles of a user") { name },
                async (c, a,
                    ct) => string.Join('\n',
                        (await c.UserGetAsync(new AuthUserGetRequest { Name = a.GetValue(name) }, cancellationToken: ct)).Roles)),
            Act(new Command("add", "Add a new user") { name, password, none }.AllowsOneOf(password, none), async (c, a, ct) =>
            {
                var request = new AuthUserAddRequest
                {
                    Name = a.GetValue(name),
                    Options = new UserAddOptions { NoPassword = a.GetValue(none) },
                };
                if (!a.GetValue(none)) request.Password = await PasswordAsync(request.Name!, a.GetValue(password), ct);
                await c.UserAddAsync(request, cancellationToken: ct);
                return $"User {request.Name} created";
            }),
            Act(new Command("delete", "Delete a user") { name }, async (c, a, ct) =>
            {
                await c.UserDeleteAsync(new AuthUserDeleteRequest { Name = a.GetValue(name) }, cancellationToken: ct);
                return $"User {a.GetValue(name)} deleted";
            }),
            Act(new Command("password", "Change the password of a user") { name, password }, async (c, a, ct) =>
            {
                await c.UserChangePasswordAsync(
                    new AuthUserChangePasswordRequest
                    {
                        Name = a.GetValue(name),
                        Password = await PasswordAsync(a.GetValue(name)!, a.GetValue(password), ct),
                    }, cancellationToken: ct);
                return "Password updated";
            }),
            Act(new Command("grant", "Grant a role to a user") { name, role }, async (c, a, ct) =>
            {
                await c.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = a.GetValue(name), Role = a.GetValue(role) },
                    cancellationToken: ct);
                return $"Role {a.GetValue(role)} is granted to user {a.GetValue(name)}";
            }),
            Act(new Command("revoke", "Revoke a role from a user") { name, role }, async (c, a, ct) =>
            {
                await c.UserRevokeRoleAsync(new AuthUserRevokeRoleRequest { Name = a.GetValue(name), Role = a.GetValue(role) },
                    cancellationToken: ct);
                return $"Role {a.GetValue(role)} is revoked from user {a.GetValue(name)}";
            }),
        };
    }

    public static Command Authentication() => new("auth", "Enable or disable authentication")
    {
        Act(new Command("on", "Enable authentication; requires a user root with the role root"), async (c, _, ct) =>
        {
            await c.AuthEnableAsync(new AuthEnableRequest(), cancellationToken: ct);
            return "Authentication Enabled";
        }),
        Act(new Command("off", "Disable authentication"), async (c, _, ct) =>
        {
            await c.AuthDisableAsync(new AuthDisableRequest(), cancellationToken: ct);
            return "Authentication Disabled";
        }),
        Act(new Command("status", "Print the authentication status"),
            async (c, _, ct) => (await c.AuthStatusAsync(new AuthStatusRequest(), cancellationToken: ct)).Enabled ? "on" : "off"),
    };

    /// <summary>A command that makes one call and prints the result.</summary>
    internal static Command Act(Command command, Func<Auth.AuthClient, ParseResult, CancellationToken, Task<string>> act) =>
        StoreTarget.Bind(command, async (target, arguments, cancellation) =>
        {
            using var store = await target.OpenAnyAsync(cancellation);
            var text = await act(new Auth.AuthClient(store.Calls), arguments, cancellation);
            if (text.Length > 0) await Console.Out.WriteLineAsync(text, CancellationToken.None);
            return 0;
        });

    private static async Task<string> PasswordAsync(string user, string? given, CancellationToken cancellationToken)
    {
        if (given is not null) return given;
        var typed = Console.IsInputRedirected ? await Console.In.ReadLineAsync(cancellationToken) : AskPassword(user);
        return typed is { Length: > 0 } ? typed : throw new CommandException("a password is required");
    }

    /// <summary>Asks for a password on the terminal, which does not show it.</summary>
    private static string AskPassword(string user)
    {
        Console.Error.Write($"Password of {user}: ");
        var typed = new StringBuilder();
        while (Console.ReadKey(intercept: true) is { Key: not ConsoleKey.Enter } key)
        {
            if (key.Key != ConsoleKey.Backspace) typed.Append(key.KeyChar);
            else if (typed.Length > 0) typed.Length--;
        }

        Console.Error.WriteLine();
        return typed.ToString();
    }
}
