# Reports the code fences of Markdown pages that would not be shown as they are meant. Exits with 1 if there are any.

function report(file, line, problem) {
  printf "%s:%d: error: %s\n", file, line, problem
  failed = 1
}

function report_open_block() {
  if (opening != "") report(page, opened_at, "this code block is never closed")
  opening = ""
}

FNR == 1 { report_open_block(); page = FILENAME }

# A fence may be indented, quoted, or the start of a list item.
match($0, /^[ >]*([-*] |[0-9]+\. )?```+/) {
  rest = substr($0, RLENGTH + 1)
  fence = substr($0, 1, RLENGTH)
  sub(/^[^`]*/, "", fence)
  if (opening == "") {
    if (rest !~ /^[a-z0-9#+-]*$/) report(page, FNR, "only the name of a language may follow an opening fence")
    opening = fence
    opened_at = FNR
  } else if (length(fence) >= length(opening)) {
    if (rest ~ /[^ ]/) report(page, FNR, "a closing fence must be alone on its line; the block began in line " opened_at)
    opening = ""
  }
  next
}

/```/ && length(opening) <= 3 { report(page, FNR, "a fence must begin its line") }

END { report_open_block(); exit failed }
