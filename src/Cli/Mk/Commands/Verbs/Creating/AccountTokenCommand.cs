using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Authentication;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk create token</c>.</summary>
internal sealed class AccountTokenCommand
{
    private static readonly ResourceType Requests =
        new() { Group = "authentication.k8s.io", Version = "v1", Kind = "TokenRequest", Plural = "tokenrequests" };

    private readonly Argument<string[]> _name = Words.Argument("SERVICE_ACCOUNT_NAME", "the service account");
    private readonly Option<string[]> _audiences = new("--audience")
    {
        Description = "audience of the requested token; can be repeated",
        HelpName = "NAME",
    };
    private readonly DurationOption _duration =
        new("--duration", "requested lifetime of the token, such as 1h (0s leaves it to the server)");
    private readonly Option<string?> _boundKind =
        new("--bound-object-kind") { Description = "kind of the object that the token is bound to: Pod, Secret or Node" };
    private readonly Option<string?> _boundName =
        new("--bound-object-name") { Description = "name of the object that the token is bound to" };
    private readonly WriteFlags _write = new(defaultManager: null) { HasDryRun = false };

    public static Command Build()
    {
        var token = new AccountTokenCommand();
        var command = new Command("token", "Request a service account token")
        {
            token._name, token._audiences, token._duration, token._boundKind, token._boundName,
        };
        return token._write.Verb(command, token.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var account = Words.Of(arguments, _name).Name(arguments);
        if (account.Length == 0) throw new CommandException("service account name is required");
        var request = new JsonObject { ["apiVersion"] = Requests.ApiVersion, ["kind"] = Requests.Kind, ["spec"] = Spec(arguments) };
        ObjectAddress.RequireValidNamespace(session.Namespace);
        JsonObject answer;
        try
        {
            var path = ApiPath.Of<ServiceAccount>(session.Namespace, account, "token");
            answer = await session.SendAsync(HttpMethod.Post, path, request, null, cancellationToken);
        }
        catch (StatusException e)
        {
            throw new CommandException("failed to create token: " + e.Status.Message);
        }

        (answer["spec"] as JsonObject)?.TryAdd("boundObjectRef", null);
        // A file gets no line break, which would become part of the token.
        if (_write.Format(arguments) is not null) await _write.PrintAsync(arguments, Requests, answer, "created");
        else
            await Console.Out.WriteAsync(
                ApiJson.FromDocument<TokenRequest>(answer).Status?.Token + (Console.IsOutputRedirected ? "" : "\n"),
                CancellationToken.None);
        return 0;
    }

    private JsonObject Spec(ParseResult arguments)
    {
        var (duration, audiences) = (_duration.Read(arguments), arguments.GetValue(_audiences) ?? []);
        if (duration < TimeSpan.Zero) throw new CommandException("--duration must be greater than or equal to 0");
        if (duration.Ticks % TimeSpan.TicksPerSecond != 0)
            throw new CommandException("--duration cannot be expressed in units less than seconds");
        if (audiences.Contains("")) throw new CommandException("--audience must not be an empty string");
        var spec = new JsonObject { ["audiences"] = audiences.Length > 0 ? Generator.List(audiences) : null };
        if (duration > TimeSpan.Zero) spec["expirationSeconds"] = (long)duration.TotalSeconds;
        if (BoundObject(arguments.GetValue(_boundKind) ?? "", arguments.GetValue(_boundName) ?? "") is { } bound)
            spec["boundObjectRef"] = bound;
        return spec;
    }

    private static JsonObject? BoundObject(string kind, string name) => (kind, name) switch
    {
        ("", "") => null,
        ("", _) => throw new CommandException("--bound-object-name can only be set if --bound-object-kind is provided"),
        (not ("Node" or "Pod" or "Secret"), _) => throw new CommandException("supported --bound-object-kind values are Node, Pod, Secret"),
        (_, "") => throw new CommandException("--bound-object-name is required if --bound-object-kind is provided"),
        _ => new JsonObject { ["apiVersion"] = "v1", ["kind"] = kind, ["name"] = name },
    };
}
