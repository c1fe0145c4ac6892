using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Console.Commands;
using MiniKube.Addons.Console.Logging;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Hosting.Health;

namespace MiniKube.Addons.Console.Serving;

/// <summary>Answers all requests: the files of the page, its stream of updates, logs, searches, commands and drills.</summary>
internal sealed class RequestHandler(Access access, OpenPages pages, ProcessCommands commands, DrillCommands drills,
    ObjectFeed objects, ProcessLogs processLogs, MysteryCommands mysteries, ILogger log)
{
    private const int MaxBody = 1024;

    private readonly HealthChecks _health = new();
    private readonly PageFiles _files = new();

    public async Task HandleAsync(HttpContext http)
    {
        var (request, response) = (http.Request, http.Response);
        SetHeaders(response.Headers);
        if (access.Foreign(request) is { } reason)
        {
            log.Refused(reason);
            await WriteAsync(response, StatusCodes.Status403Forbidden, "Forbidden: " + reason);
        }
        else if (await HealthHandler.TryHandleAsync(http, _health))
        {
            // Says only that this process lives.
        }
        else if (HttpMethods.IsGet(request.Method) && _files.Find(request.Path.Value ?? "") is { } file)
        {
            // The files of the page are not secret. They send the token with their requests.
            await file.WriteAsync(http);
        }
        else if (!access.IsAllowed(request))
        {
            await WriteAsync(response, StatusCodes.Status401Unauthorized, "The token is not valid. `mk console` prints the full address.");
        }
        else
        {
            await ServeAsync(http);
        }
    }

    private Task ServeAsync(HttpContext http) => (http.Request.Method, http.Request.Path.Value) switch
    {
        ("GET", "/updates") => StreamAsync(http),
        ("GET", "/log") => LogAsync(http),
        ("GET", "/trace") => TraceAsync(http),
        ("GET", "/nodes") => http.Response.WriteAsJsonAsync(objects.Inventory.Find(http.Request.Query["name"].ToString()),
            ConsoleJson.Default.NodeCards, cancellationToken: http.RequestAborted),
        ("GET", "/list") => ListAsync(http),
        ("GET", "/past") => PastAsync(http),
        ("GET", "/past/times") => http.Response.WriteAsJsonAsync(pages.Past.Times(), ConsoleJson.Default.Int64Array,
            cancellationToken: http.RequestAborted),
        ("POST", "/run") => RunAsync(http),
        ("GET" or "POST", "/mystery") => mysteries.ServeAsync(http),
        ("GET", "/drills") => ListDrillsAsync(http),
        ("POST", "/drill") => StartDrillAsync(http),
        ("DELETE", "/drill") => AcceptAsync(http.Response, drills.Stop()),
        _ => WriteAsync(http.Response, StatusCodes.Status404NotFound, "Not found"),
    };

    private async Task StreamAsync(HttpContext http)
    {
        using var page = pages.Open();
        if (page is null)
        {
            await WriteAsync(http.Response, StatusCodes.Status429TooManyRequests, "Too many pages are open");
            return;
        }

        http.Response.ContentType = "text/event-stream";
        try
        {
            await foreach (var update in page.ReadAsync(http.RequestAborted))
            {
                await http.Response.WriteAsync($"event: {update.Name}\ndata: {update.Json}\n\n", http.RequestAborted);
                await http.Response.Body.FlushAsync(http.RequestAborted);
            }
        }
        catch (OperationCanceledException)
        {
            // The page was closed.
        }
    }

    private Task ListAsync(HttpContext http)
    {
        var query = http.Request.Query;
        var offset = int.TryParse(query["offset"], out var given) ? given : 0;
        var page = ObjectLists.Find(objects.Inventory, objects.Services, $"{query["kind"]}", $"{query["search"]}", offset);
        if (page is null) return WriteAsync(http.Response, StatusCodes.Status404NotFound, "There is no such list");
        return http.Response.WriteAsJsonAsync(page, ConsoleJson.Default.ListPage, cancellationToken: http.RequestAborted);
    }

    private Task PastAsync(HttpContext http)
    {
        if (!long.TryParse(http.Request.Query["time"], out var time))
            return WriteAsync(http.Response, StatusCodes.Status400BadRequest, "The time is not a number of milliseconds");
        http.Response.ContentType = "application/json";
        return http.Response.WriteAsync(pages.Past.UpTo(time), http.RequestAborted);
    }

    private async Task LogAsync(HttpContext http)
    {
        var part = long.TryParse(http.Request.Query["after"], out var after)
            ? await processLogs.ReadAsync(http.Request.Query["name"].ToString(), after, http.RequestAborted)
            : null;
        if (part is null) await WriteAsync(http.Response, StatusCodes.Status404NotFound, "There is no such log");
        else await http.Response.WriteAsJsonAsync(part, ConsoleJson.Default.LogPart, cancellationToken: http.RequestAborted);
    }

    private async Task TraceAsync(HttpContext http)
    {
        var query = http.Request.Query;
        var result = await commands.TraceAsync($"{query["namespace"]}", $"{query["pod"]}", query["all"] == "true", http.RequestAborted);
        await http.Response.WriteAsJsonAsync(result, CommandJson.Default.CommandResult, cancellationToken: http.RequestAborted);
    }

    private async Task RunAsync(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = MaxBody;
        CommandRequest? command;
        try
        {
            command = await JsonSerializer.DeserializeAsync(http.Request.Body, CommandJson.Default.CommandRequest, http.RequestAborted);
        }
        catch (JsonException)
        {
            command = null;
        }

        var result = command is null ? null : await commands.RunAsync(command, http.Connection.RemoteIpAddress?.ToString() ?? "");
        if (result is null) await WriteAsync(http.Response, StatusCodes.Status400BadRequest, "There is no such command or process");
        else await http.Response.WriteAsJsonAsync(result, CommandJson.Default.CommandResult, cancellationToken: http.RequestAborted);
    }

    private async Task ListDrillsAsync(HttpContext http)
    {
        if (await drills.ListAsync(http.RequestAborted) is { } list)
        {
            http.Response.ContentType = "application/json";
            await http.Response.WriteAsync(list, http.RequestAborted);
        }
        else
        {
            await WriteAsync(http.Response, StatusCodes.Status502BadGateway, "`mk drill list` has failed; see `mk logs console`");
        }
    }

    private async Task StartDrillAsync(HttpContext http) => await AcceptAsync(http.Response,
        await drills.StartAsync(http.Request.Query["name"].ToString(), http.Connection.RemoteIpAddress?.ToString() ?? "",
            http.RequestAborted));

    private static Task AcceptAsync(HttpResponse response, string? refusal) =>
        WriteAsync(response, refusal is null ? StatusCodes.Status202Accepted : StatusCodes.Status409Conflict, refusal ?? "Accepted");

    private static void SetHeaders(IHeaderDictionary headers)
    {
        headers.ContentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
            + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers.CacheControl = "no-store";
    }

    private static Task WriteAsync(HttpResponse response, int status, string text)
    {
        response.StatusCode = status;
        response.ContentType = "text/plain; charset=utf-8";
        return response.WriteAsync(text + "\n", response.HttpContext.RequestAborted);
    }
}
