# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends S3 requests with AWS Signature Version 4."""
import hashlib
import hmac
import time

import harness

KEY_ID, SECRET = 'GK' + '0' * 24, '0' * 64  # in the form that Garage demands
REGION = 'us-east-1'


def request(port, method, path, body=None):
    now = time.strftime('%Y%m%dT%H%M%SZ', time.gmtime())
    headers = {'host': '127.0.0.1', 'x-amz-content-sha256': 'UNSIGNED-PAYLOAD', 'x-amz-date': now}
    scope, names = f'{now[:8]}/{REGION}/s3/aws4_request', ';'.join(headers)
    lines = [method, path, '', *(f'{key}:{value}' for key, value in headers.items()), '', names, 'UNSIGNED-PAYLOAD']
    digest = hashlib.sha256('\n'.join(lines).encode()).hexdigest()
    signature = f'AWS4{SECRET}'.encode()
    for part in [*scope.split('/'), f'AWS4-HMAC-SHA256\n{now}\n{scope}\n{digest}']:
        signature = hmac.digest(signature, part.encode(), 'sha256')
    headers['authorization'] = (f'AWS4-HMAC-SHA256 Credential={KEY_ID}/{scope},SignedHeaders={names},'
                                f'Signature={signature.hex()}')
    return harness.request(port, method, path, body, headers)
